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
    for node in pve1 pve2 pve3; do cp -a "$DATA" /mnt/audit/$node; done
}

# What the reader types at the question.
jpmxcfs() { command jpmxcfs "$@" <<<MadeUpPassword; }
