# shellcheck shell=bash
# Saves of one file within two seconds are one change.
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install
make_directories /etc/pve/nodes/node1/qemu-server /etc/pve/priv
save() {
    printf 'cores: %s\nmemory: %s\nname: db\n' "$1" "$2" >/etc/pve/qemu-server/103.conf
    printf 'keyboard: %s\n' "$3" >/etc/pve/datacenter.cfg
}
save 2 4096 de
sleep 2.5
save 2 512 fr
sleep 2.5
save 4 512 it

before() {
    [[ $1 != 'jpmxcfs undo --by'* ]] || task 'ci@pve!agent' qmconfig 103 "edit('qemu-server/103.conf', 'db', 'db2')"
}
