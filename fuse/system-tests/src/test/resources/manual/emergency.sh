# shellcheck shell=bash
# On node1, files are deleted by mistake. node2 is the only survivor of a Corosync cluster.

# Prints a corosync.conf with the config_version $1, and the nodes whose numbers follow.
corosync_conf() {
    printf '%s\n' 'totem {' 'version: 2' 'cluster_name: home' "config_version: $1" '}' \
        'quorum {' 'provider: corosync_votequorum' '}' 'nodelist {'
    for number in "${@:2}"; do
        printf '%s\n' 'node {' "name: node$number" "nodeid: $number" "ring0_addr: 192.168.1.$number" '}'
    done
    echo '}'
}

# What Proxmox's pvecm does to Corosync and to the tree.
pvecm() {
    case $* in
        expected*) corosync-quorumtool -e "$2" ;;
        'delnode node1') replace_conf 2 2 3 && await_no_quorum ;;
        'delnode node3') replace_conf 3 2 ;;
        *) return 1 ;;
    esac
}

# Fails unless the node gets the cluster's lock, which needs quorum.
replace_conf() {
    timeout 60 bash -c 'until mkdir -p /etc/pve/priv/lock/file-corosync_conf; do sleep 0.1; done' 2>/dev/null &&
        rmdir /etc/pve/priv/lock/file-corosync_conf &&
        corosync_conf "$@" >/etc/pve/corosync.conf.new &&
        mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf
}

await_no_quorum() {
    until corosync-quorumtool -s | grep -q '^Quorate: *No' && [[ $(stat -c %a /etc/pve/local) == 555 ]]; do
        sleep 0.1
    done
}

if [[ $HOSTNAME == node1 ]]; then
    jpmxcfs mount
    add_guest 100 web
    printf 'dir: local\n\tpath /var/lib/vz\n' >/etc/pve/storage.cfg
    sleep 2.5 # saves of one file within two seconds are one change
    rm -rf /etc/pve/* 2>/dev/null || true # the links at the top cannot be removed
    [[ ! -e /etc/pve/nodes ]]
else
    mkdir -p /etc/corosync /var/lib/corosync
    corosync_conf 1 1 2 3 >/etc/corosync/corosync.conf
    corosync -f >/run/corosync.log 2>&1 &
    jpmxcfs mount
    await_no_quorum
fi
