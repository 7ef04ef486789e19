# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install
add_guest 100 web
printf 'cifs: nas\n\tcomment MadeUpPassword\n' >/etc/pve/storage.cfg
printf 'cifs: nas\n' >/etc/pve/storage.cfg
# The chain begins some seconds after the start.
until [[ -e $DATA/journal/.audit/chain ]]; do sleep 0.2; done

before() {
    [[ $1 == *'/mnt/audit/'* ]] || return 0
    mkdir /mnt/audit
    # A temporary file may go while it is copied.
    until cp -a "$DATA" /mnt/audit/pve1; do rm -rf /mnt/audit/pve1; done
    cp -a /mnt/audit/pve{1,2} && cp -a /mnt/audit/pve{1,3}
}
