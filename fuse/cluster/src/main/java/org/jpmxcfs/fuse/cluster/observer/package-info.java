/**
 * A running pmxcfs gives changes their order, and this node only follows them: its database says
 * what changed, its mount takes changes.
 */
package org.jpmxcfs.fuse.cluster.observer;
