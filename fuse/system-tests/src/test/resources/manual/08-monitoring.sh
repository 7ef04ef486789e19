# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install

# 'watch' does not end by itself.
jpmxcfs() {
    if [[ $1 == watch ]]; then
        timeout 5 jpmxcfs "$@" || (($? == 124))
    else
        command jpmxcfs "$@"
    fi
}
