# shellcheck shell=bash
# Turns a shell in new namespaces into a fresh machine for the examples of the manual:
#   source machine.sh HOST-NAME NUMBER LAUNCHER PREPARATION SHARE
# All machines have the directory SHARE at /mnt/nas.

# Called with each command before it is typed. The preparation of a page may replace it.
before() { :; }

# For preparations: gives this node, mounted at /etc/pve, the guest with the id $1 and the name $2.
add_guest() {
    mkdir -p "/etc/pve/nodes/$HOSTNAME/qemu-server"
    printf 'name: %s\ncores: 2\nmemory: 2048\n' "$2" >"/etc/pve/nodes/$HOSTNAME/qemu-server/$1.conf"
}

send_ipc() {
    python3 "$checkout/fuse/system-tests/src/test/resources/manual/send-ipc.py" "$@"
}

# For preparations: Proxmox's pvedaemon logs the text $2 for the user $1.
log_line() {
    send_ipc log "$1" pvedaemon "$2"
}

# For preparations: waits until the mount $1 accepts writes. On a busy machine an election can outlast one write.
await_writable() {
    until touch "$1/probe" && rm "$1/probe"; do sleep 0.1; done 2>/dev/null
}

# For preparations: makes the service look installed.
install_service() {
    mkdir -p /etc/systemd/system
    ln -sf /usr/lib/systemd/system/jpmxcfs.service /etc/systemd/system/pve-cluster.service
}

# Continues as the ordinary user alice, in her home directory, until `exit`. The device gets the mode that udev gives it.
log_in_as_user() {
    local closed=$checkout/fuse/target
    if [[ ! -d /mnt/alice ]]; then
        chmod go+x "$closed" # the build has had the umask of whoever runs the tests
        # The program stays visible, also below a directory that only root may enter.
        mount --mkdir --bind "$closed" /dev/shm/.target
        while [[ $closed ]] && ! setpriv --reuid=4242 --regid=4242 --clear-groups test -x "$closed"; do
            closed=${closed%/*}
        done
        if [[ $closed != "$checkout/fuse/target" ]]; then
            mount -t tmpfs -o mode=755 none "$closed/$(cut -d / -f 2 <<<"${checkout#"$closed"}/fuse")"
            mount --mkdir --bind /dev/shm/.target "$checkout/fuse/target"
        fi
        mknod -m 666 /run/fuse c 10 229 && mount --bind /run/fuse /dev/fuse
        echo 'alice:x:4242:4242::/mnt/alice:/bin/bash' >>/etc/passwd
        echo 'alice:x:4242:' >>/etc/group
        install -d -o alice -g alice /mnt/alice
        cp -a /root/fuse /mnt/alice/
    fi
    export -f before await_writable
    (
        echo 4242 2>/dev/null >/proc/self/loginuid || true
        cd /mnt/alice &&
            exec setpriv --reuid=alice --regid=alice --clear-groups env -u XDG_RUNTIME_DIR -u XDG_STATE_HOME HOME=/mnt/alice bash
    )
}

# These machines have no systemd, so the service's daemon is started directly.
systemctl() {
    case "$*" in
        'start jpmxcfs') jpmxcfs mount >/run/mount.log 2>&1 || cat /run/mount.log ;;
        'stop jpmxcfs') ! mountpoint --quiet /etc/pve || jpmxcfs umount ;;
        *) return 1 ;;
    esac
}

set -e
checkout=$(readlink -f -- "${BASH_SOURCE[0]%/*}/../../../../../..")
HOSTNAME=$1
hostname "$1"
ip link set lo up
ip link set eth0 up
ip address add "192.168.1.$2/24" dev eth0

# The namespace began with copies of the mounts of other tests, which `jpmxcfs status` would list.
findmnt --list --noheadings --output TARGET --types fuse,fuse.jpmxcfs | xargs -r -d '\n' umount -c --lazy || true

# The checkout, Java and pmxcfs stay visible, also where they lie below a directory that is emptied here.
kept=("$checkout" ${JAVA_HOME:+"$JAVA_HOME"} ${JPMXCFS_PEER:+"${JPMXCFS_PEER%/*}"})
mount -t tmpfs none /dev/shm
for index in "${!kept[@]}"; do
    mount --mkdir --bind "${kept[index]}" "/dev/shm/.kept$index"
done
for directory in etc var; do
    mkdir "/dev/shm/.$directory"{,.work}
    mount -t overlay -o "lowerdir=/$directory,upperdir=/dev/shm/.$directory,workdir=/dev/shm/.$directory.work" \
        none "/$directory"
done
rm -rf /etc/{pve,corosync,default/jpmxcfs} /var/lib/{pve-cluster,jpmxcfs} /var/backups/jpmxcfs
for directory in /mnt /root /run /tmp; do
    mount -t tmpfs none "$directory"
done
for index in "${!kept[@]}"; do
    mount --mkdir --move "/dev/shm/.kept$index" "${kept[index]}"
done
mount --mkdir --bind "$5" /mnt/nas
mkdir -p /run/lock /root/fuse/bin
echo "$1" >/etc/hostname
ln -sfn ../proc/self/mounts /etc/mtab # as systemd does at boot; fusermount complains without it
# The zone is the system's, as on a user's node: with the variable, the history process would run no command.
ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime
echo Etc/UTC >/etc/timezone
unset TZ
printf '127.0.0.1 localhost\n192.168.1.%s %s\n' "$2" "$1" >/etc/hosts
# As after a login of root. A kernel without auditing has no such file.
echo 0 2>/dev/null >/proc/self/loginuid || true

ln -s "$3" /root/fuse/bin/jpmxcfs
export HOME=/root PATH=/root/fuse/bin:$PATH LC_ALL=C.UTF-8 JPMXCFS_MOUNT_TIMEOUT=600
cd /root
# shellcheck source=/dev/null
[[ ! -e $4 ]] || source "$4"
set +e
