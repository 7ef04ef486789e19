/** Compares what revisions compute from the same entries. */
package org.jpmxcfs.bench.rules;
