# shellcheck shell=bash
# Each example has its own guest or file, so that no undo affects another example.
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install

# Prints the Perl code that creates the VM with the id $1, the name $2 and the further lines $3.
new_vm() {
    printf '%s\n' "save('$vms/$1.conf', qq(cores: 2\nmemory: 2048\nname: $2\n${3:-}));"
}

# As the user $1, replaces the pattern $3 by $4 in the VM $2.
configure() {
    task "$1" qmconfig "$2" "edit('$vms/$2.conf', qq($3), qq($4))"
}

vms=nodes/node1/qemu-server
make_directories /etc/pve/{firewall,ha,priv,nodes/node{1,2}/qemu-server}
printf 'dir: nas\n\tpath /mnt/nas\n\tcontent images\n\tshared 1\n' >/etc/pve/storage.cfg
printf 'pool:prod::107::\n' >/etc/pve/user.cfg
printf '[RULES]\n\nIN DNS(ACCEPT)\n' >/etc/pve/firewall/107.fw
task admin@pve qmcreate 101 "$(
    new_vm 101 files 'scsi0: nas:101/vm-101-disk-0.raw,size=32G\n'
    new_vm 102 proxy
    new_vm 104 web 'tags: prod\n'
    new_vm 105 mail
    new_vm 106 wiki
    new_vm 107 dns
    new_vm 109 git 'parent: clean\n\n[clean]\ncores: 2\nmemory: 2048\nname: git\nsnaptime: 1790000000\n'
    new_vm 111 build
    new_vm 112 runner 'cipassword: MadeUpOld\n'
    new_vm 113 chat
    new_vm 114 cache
    new_vm 115 shop
)"

# Saves of one file within two seconds are one change, so other changes lie between these.
save_db() { printf 'cores: %s\nmemory: %s\nname: db\n' "$1" "$2" >"/etc/pve/$vms/103.conf"; }

save_db 2 4096
task alice@pve resize 101 "edit('$vms/101.conf', '32G', '64G')"
task alice@pve qmigrate 102 "rename '$vms/102.conf', 'nodes/node2/qemu-server/102.conf'"
configure alice@pve 114 'cores: 2\nmemory: 2048' 'cores: 4\nmemory: 512'
configure alice@pve 104 'prod' 'old;prod'
save_db 2 512
configure bob@pve 104 'prod' 'prod;www'
configure alice@pve 105 2048 3000
configure bob@pve 105 3000 4000
printf '\ndir: fast\n\tpath /mnt/fast\n\tcontent images\n' >>/etc/pve/storage.cfg
save_db 4 512
configure bob@pve 106 'wiki\n' 'wiki\nvmstatestorage: fast\n'
task alice@pve qmdestroy 107 "unlink 'firewall/107.fw'; edit('user.cfg', 107, ''); unlink '$vms/107.conf'"
echo 'memory: 4096' >"/etc/pve/$vms/109.conf"
task alice@pve qmcreate 110 "$(new_vm 110 vault 'protection: 1\n')"
configure ci@pve 111 2048 8192
configure ci@pve 112 MadeUpOld MadeUpNew
configure alice@pve 113 2048 4096
configure bob@pve 113 'cores: 2' 'cores: 8'
configure alice@pve 115 'cores: 2' 'cores: 4'
configure bob@pve 115 2048 512
task alice@pve firewall 0 "save('firewall/cluster.fw', qq([RULES]\n\nIN DROP\n))"
