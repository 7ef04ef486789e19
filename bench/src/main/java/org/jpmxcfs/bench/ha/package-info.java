/** Recordings of the calls of Proxmox's HA daemons, which benchmarks and tests replay. */
package org.jpmxcfs.bench.ha;
