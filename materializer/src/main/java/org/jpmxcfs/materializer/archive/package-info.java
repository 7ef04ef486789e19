/** The whole trees of an archive, from which its history continues after damage. */
package org.jpmxcfs.materializer.archive;
