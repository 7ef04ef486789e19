# shellcheck shell=bash
# node1 is a cluster of one, node2 a single node. Each has a guest 100.
[[ $HOSTNAME != node1 ]] || jpmxcfs cluster create home
jpmxcfs mount
add_guest 100 "$([[ $HOSTNAME == node1 ]] && echo web || echo mail)"
install_service

# Without systemd, 'node separate' cannot stop the service itself.
before() {
    [[ $1 != 'jpmxcfs node separate'* ]] || { systemctl stop jpmxcfs && rm /etc/systemd/system/pve-cluster.service; }
}
