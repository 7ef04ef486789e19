/**
 * Mount points and the threads of a mount, independent of the binding. The bindings are in the
 * packages below and do not depend on each other.
 */
package org.jpmxcfs.fuse.mount;
