/** Journals that show whether two versions compute the same from the same entries. */
package org.jpmxcfs.materializer.rules;
