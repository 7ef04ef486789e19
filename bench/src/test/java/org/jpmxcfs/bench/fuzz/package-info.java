/** Searches by coverage for inputs that this project's parsers handle wrongly, with Jazzer. */
package org.jpmxcfs.bench.fuzz;
