# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install
add_guest 100 web

# The page begins in a clone, on another machine.
fuse/bin/jpmxcfs() { [[ $* == package ]]; }
