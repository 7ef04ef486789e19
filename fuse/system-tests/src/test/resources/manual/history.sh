# shellcheck shell=bash
# A morning in a small cluster. Each action runs in a process with the title of a task of Proxmox.
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install

# Creates the guest with the id $1 and the name $2 on the bridge $3.
create() {
    task terraform@pve!prod qmcreate "$1" "save('$vms/$1.conf', qq(cores: 2\nmemory: 4096\nname: $2\n)
        . qq(net0: virtio=BC:24:11:00:01:${1:1},bridge=$3\nscsi1: nas:vm-$1-disk-1,size=32G\n))"
}

vms=nodes/node1/qemu-server
make_directories /etc/pve/{firewall,nodes/node{1,2}/qemu-server}
printf 'nfs: nas\n\tserver 192.168.1.9\n\tnodes node1,node2\n' >/etc/pve/storage.cfg
printf '[RULES]\n\nIN DNS(ACCEPT)\n' >/etc/pve/firewall/117.fw
printf 'pool:prod::103,110,117::\n' >/etc/pve/user.cfg
create 103 db vmbr1
create 110 web02 vmbr0
create 117 dns02 vmbr1
task ops@pve qmconfig 103 "edit('$vms/103.conf', 4096, 512)"
task terraform@pve!prod qmconfig 110 "edit('$vms/110.conf', 'scsi1: .*', 'unused0: nas:vm-110-disk-1')"
task admin@pve qmigrate 110 "rename '$vms/110.conf', 'nodes/node2/qemu-server/110.conf'"
task admin@pve qmdestroy 117 "unlink 'firewall/117.fw'; edit('user.cfg', ',117', ''); unlink '$vms/117.conf'"
sleep 3
printf 'nfs: nas\n\tserver 192.168.1.9\n\tnodes node1,node2,node3\n' >/etc/pve/storage.cfg
