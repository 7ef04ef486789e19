# shellcheck shell=bash
# node1 is a cluster of one, node2 a single node. Each has a guest 100.
[[ $HOSTNAME != node1 ]] || jpmxcfs cluster create home
jpmxcfs mount
add_guest 100 "$([[ $HOSTNAME == node1 ]] && echo web || echo mail)"
install_service

# 'node separate' stops and starts the service through the program systemctl.
before() {
    [[ $1 == 'jpmxcfs node separate'* ]] || return 0
    mkdir -p /run/systemd/system
    touch /etc/systemd/system/jpmxcfs.service
    cat >/root/fuse/bin/systemctl <<'END'
#!/bin/sh
case "$*" in
    'stop jpmxcfs.service') rmdir /run/systemd/system && jpmxcfs umount ;;
    'start jpmxcfs.service') jpmxcfs mount >/run/mount.log 2>&1 ;;
    'is-active jpmxcfs.service') mountpoint --quiet /etc/pve ;;
    *) exit 1 ;;
esac
END
    chmod +x /root/fuse/bin/systemctl
}
