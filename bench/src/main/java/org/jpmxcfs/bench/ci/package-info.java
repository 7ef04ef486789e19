/** Runs the JMH benchmarks of the write path for continuous integration, and checks budgets. */
package org.jpmxcfs.bench.ci;
