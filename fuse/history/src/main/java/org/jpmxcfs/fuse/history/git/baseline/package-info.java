/**
 * Compares the tree with a directory that holds the intended configuration, such as a git checkout.
 * Not here: how files are written ({@code fuse.files}) and how a plan is carried out ({@code
 * fuse.history}).
 */
package org.jpmxcfs.fuse.history.git.baseline;
