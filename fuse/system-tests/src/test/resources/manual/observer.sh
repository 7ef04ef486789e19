# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
before() { [[ $1 != 'jpmxcfs history'* ]] || edit_guest; }

edit_guest() {
    [[ ! -e /etc/pve/qemu-server/100.conf ]] || return 0
    add_guest 100 web
    sleep 2.5
    task alice@pve qmconfig 100 "edit('qemu-server/100.conf', 2048, 4096)"
}
