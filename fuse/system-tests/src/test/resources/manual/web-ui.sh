# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
before() { [[ $1 != 'jpmxcfs web' ]] || add_guest 100 web; }
