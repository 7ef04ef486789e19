# shellcheck shell=bash
# Saves of one file within two seconds are one change.
jpmxcfs mount
mkdir -p /etc/pve/nodes/node1/qemu-server /etc/pve/priv
save() {
    printf 'cores: %s\nmemory: %s\nname: db\n' "$1" "$2" >/etc/pve/qemu-server/103.conf
    printf 'keyboard: %s\n' "$3" >/etc/pve/datacenter.cfg
}
save 2 4096 de
sleep 2.5
save 2 512 fr
sleep 2.5
save 4 512 it
