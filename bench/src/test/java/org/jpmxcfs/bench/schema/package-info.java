/** Compares what Proxmox VE says of its settings, files and API with what this project knows. */
package org.jpmxcfs.bench.schema;
