/** Searches the classes that threads share for races, with the controlled scheduler Fray. */
package org.jpmxcfs.bench.races;
