/** Plants secrets in a node, and looks for them in everything that the program prints or sends. */
package org.jpmxcfs.fuse.it.secrets;
