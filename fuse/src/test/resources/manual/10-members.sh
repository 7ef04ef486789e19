# shellcheck shell=bash
# node1 is a cluster of one, node2 a stopped single node. Each has a guest 100.
[[ $HOSTNAME != node1 ]] || jpmxcfs cluster create home
jpmxcfs mount
add_guest 100 "$([[ $HOSTNAME == node1 ]] && echo web || echo mail)"
[[ $HOSTNAME == node1 ]] || jpmxcfs umount
