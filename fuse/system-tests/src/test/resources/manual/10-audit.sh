# shellcheck shell=bash
# The chain begins some seconds after the start.
jpmxcfs mount
add_guest 100 web
until [[ -e /var/lib/pve-cluster/journal/.audit/chain ]]; do sleep 0.2; done
