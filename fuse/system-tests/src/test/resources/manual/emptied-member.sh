# shellcheck shell=bash
mkdir -p /etc/corosync

# Starts and stops the node with an empty data directory, and prints what the start and health say.
start_emptied() {
    mkdir -p /mnt/kept && find /var/lib/pve-cluster -mindepth 1 -maxdepth 1 -exec mv -t /mnt/kept {} + || return
    printf '%s\n' 'totem {' 'cluster_name: home' 'config_version: 2' '}' 'nodelist {' 'node {' 'name: node2' \
        'nodeid: 2' 'ring0_addr: 192.168.1.2' '}' '}' >/etc/corosync/corosync.conf
    jpmxcfs mount && ! jpmxcfs health && jpmxcfs umount
}

put_back() {
    find /var/lib/pve-cluster -mindepth 1 -delete &&
        find /mnt/kept -mindepth 1 -maxdepth 1 -exec mv -t /var/lib/pve-cluster {} +
}
