# shellcheck shell=bash
# Each machine has an address in a second network, too.
ip address add "10.2.0.$2/24" dev eth0
install_service
