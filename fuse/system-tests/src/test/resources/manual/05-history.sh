# shellcheck shell=bash
# A morning in a small cluster. Each action runs in a process with the title of a task of Proxmox.
jpmxcfs mount

# Runs the shell code $4 in /etc/pve, as the task of the user $1 with the type $2 and the id $3.
task() (
    cd /etc/pve || exit
    echo 4294967295 2>/dev/null >/proc/self/loginuid || true
    perl -e '
        my ($user, $type, $id, $code) = @ARGV;
        open(my $stat, "<", "/proc/self/stat") or die;
        my $start = (split / /, <$stat>)[21];
        $0 = sprintf("task UPID:node1:%08X:%08X:%08X:%s:%s:%s:", $$, $start, time, $type, $id, $user);
        exit(system("sh", "-c", $code) ? 1 : 0);' "$@"
)

# Creates the guest with the id $1 and the name $2 on the bridge $3.
create() {
    task terraform@pve!prod qmcreate "$1" "printf '%s\n' 'cores: 2' 'memory: 4096' 'name: $2' \
        'net0: virtio=BC:24:11:00:01:${1:1},bridge=$3' 'scsi1: nas:vm-$1-disk-1,size=32G' >$vms/$1.conf"
}

vms=nodes/node1/qemu-server
mkdir -p /etc/pve/{firewall,nodes/node{1,2}/qemu-server}
printf 'nfs: nas\n\tserver 192.168.1.9\n\tnodes node1,node2\n' >/etc/pve/storage.cfg
printf '[RULES]\n\nIN DNS(ACCEPT)\n' >/etc/pve/firewall/117.fw
printf 'pool:prod::103,110,117::\n' >/etc/pve/user.cfg
create 103 db vmbr1
create 110 web02 vmbr0
create 117 dns02 vmbr1
task ops@pve qmconfig 103 "sed -i s/4096/512/ $vms/103.conf"
task terraform@pve!prod qmconfig 110 "sed -i 's/^scsi1\(.*\),size.*/unused0\1/' $vms/110.conf"
task admin@pve qmigrate 110 "mv $vms/110.conf nodes/node2/qemu-server/"
task admin@pve qmdestroy 117 "rm firewall/117.fw; sed -i s/,117// user.cfg; rm $vms/117.conf"
sleep 3
sed -i s/node2/node2,node3/ /etc/pve/storage.cfg
