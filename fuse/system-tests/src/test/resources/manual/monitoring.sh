# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install

before() {
    [[ $1 == 'jpmxcfs log -n'* ]] || return 0
    log_line root@pam "successful auth for user 'alice@pve'"
    log_line alice@pve 'update VM 100: -memory 4096'
    log_line alice@pve 'starting task UPID:node1:00003469:0003CD4C:6B3CDE96:qmreboot:100:alice@pve:'
}
