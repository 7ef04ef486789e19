/** Functions of the C library that Java lacks, called through jnr-ffi. */
package org.jpmxcfs.fuse.machine.libc;
