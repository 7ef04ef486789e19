# shellcheck shell=bash
# A node with two VMs, a storage and a backup job, on which three users make changes.
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install
openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=backup -keyout /root/backup.key -out /root/backup.crt 2>/dev/null

vms=nodes/node1/qemu-server
make_directories /etc/pve/{firewall,"$vms"}
printf 'nfs: nas\n\tserver 192.168.1.9\n\texport /pve\n\tpath /mnt/pve/nas\n\tcontent images,backup\n' \
    >/etc/pve/storage.cfg
printf 'vzdump: nightly\n\tschedule 2:00\n\tall 1\n\tstorage nas\n' >/etc/pve/jobs.cfg
task admin@pve qmcreate 100 "save('$vms/100.conf', qq(cores: 4\nmemory: 2048\nname: web\nonboot: 1\n))"
task admin@pve qmcreate 101 "save('$vms/101.conf', qq(memory: 8192\nname: db\n)
    . qq(net0: virtio=BC:24:11:5E:7A:01,bridge=vmbr0,tag=20\n))"
task alice@pve qmconfig 100 "edit('$vms/100.conf', 2048, 4096)"
task bob@pve qmconfig 101 "edit('$vms/101.conf', 'tag=20', 'tag=30')"
task terraform@pve!prod qmconfig 100 "edit('$vms/100.conf', 'cores: 4', 'cores: 1')"

before() {
    case $1 in
        'jpmxcfs check') task bob@pve storage nas "edit('storage.cfg', ',backup', '')" ;;
        'jpmxcfs log'*)
            log_line bob@pve 'update VM 101: -net0 virtio=BC:24:11:5E:7A:01,bridge=vmbr0,tag=30'
            log_line bob@pve 'starting task UPID:node1:00003469:0003CD4C:6B3CDE96:qmstop:101:bob@pve:'
            ;;
    esac
}
