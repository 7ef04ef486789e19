# shellcheck shell=bash
# For FootprintIT: runs a daemon under strace, and lists the machine's files. The results go to /mnt/nas.
rm -rf /var/lib/rrdcached /var/log/jpmxcfs
mkdir -p /var/lib/rrdcached/db /etc/corosync /mnt/corosync
touch /var/log # overlayfs would otherwise show it as a change of the daemon
umask 022

# Lists all that differs from the host's files, in /mnt/nas/$1. The upper layers of machine.sh hold the changes.
list_files() {
    find /dev/shm /run /tmp /root -xdev -ignore_readdir_race -name '.*.work' -prune -o -printf '%p %M %u:%g\n' |
        sed -E 's#^/dev/shm/\.(etc|var)#/\1#' >"/mnt/nas/$1"
}

# Prints a corosync.conf with the version $1.
corosync_conf() {
    printf '%s\n' 'totem {' 'version: 2' 'cluster_name: prod' "config_version: $1" 'transport: udpu' '}' \
        'nodelist {' 'node {' 'name: node1' 'nodeid: 1' 'quorum_votes: 1' 'ring0_addr: 192.168.1.1' '}' '}' \
        'quorum {' 'provider: corosync_votequorum' '}' 'logging {' 'to_syslog: no' 'blackbox: off' '}' \
        'system {' 'state_dir: /mnt/corosync' 'sched_rr: no' 'move_to_root_cgroup: no' '}'
}

corosync_runs_version() {
    [[ $(corosync-cmapctl -g totem.config_version) == *"= $1" ]]
}

# Repeats a command until it succeeds, or the newest background process has ended.
await() {
    until "$@" 2>/dev/null; do
        kill -0 $! || { cat /mnt/log && return 1; }
        sleep 0.1
    done
}

start_services() {
    rrdcached -g -B -b /var/lib/rrdcached/db -l unix:/run/rrdcached.sock -p /mnt/rrdcached.pid &>>/mnt/log &
    await test -S /run/rrdcached.sock || return
    corosync_conf 1 >/etc/corosync/corosync.conf
    corosync -f &>>/mnt/log &
    await corosync_runs_version 1
}

# Starts a daemon in the foreground, with one file /mnt/nas/calls.ID for each thread and process.
start_traced() {
    local calls='/^(execve|clone3?|v?fork|connect|bind|creat|truncate|utimensat|(open|mkdir|rmdir|unlink|rename|link|symlink|mknod|[fl]?chmod|[fl]?chown)(at2?)?)$'
    rm -f /mnt/nas/* /mnt/log
    list_files before
    # shellcheck disable=SC2016 # the inner shell expands it
    strace --seccomp-bpf -ff -qq -y -e signal=none -e trace="$calls" -o /mnt/nas/calls \
        sh -c 'echo $$ >/mnt/nas/pid && exec "$@"' sh "$@" -f &>/mnt/log &
}

# Uses the daemon at /etc/pve as Proxmox does.
work() {
    await test -e /run/pve-cluster.pid && await mkdir /etc/pve/nodes && add_guest 100 web &&
        await log_line root@pam 'a line' &&
        send_sample pve-node-9.0/node1 "1::$EPOCHSECONDS$(printf ':%s' {1..19})" &&
        send_sample pve-vm-9.0/100 "1:web:running:0:$EPOCHSECONDS$(printf ':%s' {1..17})" &&
        send_sample pve-storage-9.0/node1/local "$EPOCHSECONDS:2:1"
}

send_sample() {
    send_ipc status "rrd/$1" "$2" && await test -e "/var/lib/rrdcached/db/$1"
}

change_cluster() {
    corosync_conf 2 >/etc/pve/corosync.conf.new && mv /etc/pve/corosync.conf{.new,} && await corosync_runs_version 2
}

stop_traced() {
    list_files running
    kill "$(</mnt/nas/pid)" || return
    wait $!
    list_files stopped
}
