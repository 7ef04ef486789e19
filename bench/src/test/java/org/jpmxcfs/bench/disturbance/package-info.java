/** One random sequence of disturbances, applied to a cluster of jpmxcfs and to one of pmxcfs. */
package org.jpmxcfs.bench.disturbance;
