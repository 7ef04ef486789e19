# shellcheck shell=bash
# Each example has its own guest or file, so that no undo affects another example.
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install

# Prints the Perl code that creates the VM with the id $1 and the name $2.
new_vm() {
    printf '%s\n' "save('$vms/$1.conf', qq(cores: 2\nmemory: 2048\nname: $2\n));"
}

# As the user $1, replaces the pattern $3 by $4 in the VM $2.
configure() {
    task "$1" qmconfig "$2" "edit('$vms/$2.conf', qq($3), qq($4))"
}

vms=nodes/node1/qemu-server
make_directories /etc/pve/{firewall,"$vms"}
printf 'dir: nas\n\tpath /mnt/nas\n\tcontent images\n\tshared 1\n' >/etc/pve/storage.cfg
task admin@pve qmcreate 106 "$(
    new_vm 106 wiki
    new_vm 111 build
    new_vm 113 chat
    new_vm 114 cache
    new_vm 115 shop
)"

# Saves of one file within two seconds are one change, so other changes lie between those of storage.cfg.
configure alice@pve 114 'cores: 2\nmemory: 2048' 'cores: 4\nmemory: 512'
configure ci@pve 111 2048 8192
configure alice@pve 113 2048 4096
configure bob@pve 113 'cores: 2' 'cores: 8'
printf '\ndir: fast\n\tpath /mnt/fast\n\tcontent images\n' >>/etc/pve/storage.cfg
configure bob@pve 106 'wiki\n' 'wiki\nvmstatestorage: fast\n'
configure alice@pve 115 'cores: 2' 'cores: 4'
configure bob@pve 115 2048 512
task alice@pve firewall 0 "save('firewall/cluster.fw', qq([RULES]\n\nIN DROP\n))"
