#!/usr/bin/env bash
# Records what a real pmxcfs writes, for RecordedObserverIT. As root:
#   record.sh /usr/bin/pmxcfs
# recording.tar.gz gets config.db and config.db-wal as they are after the last step. For each step it gets a directory
# with a copy of the mount, and with the size of config.db-wal at that time. Pmxcfs runs in namespaces of its own.
set -euo pipefail
pmxcfs=${1:?give the program of pmxcfs}
if [[ ${2:-} != inside ]]; then
    mkdir -p /etc/pve
    exec unshare --mount --net --uts --pid --fork --mount-proc bash "$0" "$pmxcfs" inside
fi
archive=$(dirname "$(readlink -f -- "$0")")/recording.tar.gz
database=/var/lib/pve-cluster/config.db
out=/run/recording

for directory in /run /var/lib /etc/pve /dev/shm; do
    mount -t tmpfs none "$directory"
done
mkdir -p "$out" /var/lib/pve-cluster /var/lib/rrdcached/db
printf '127.0.0.1 localhost\n10.77.0.1 node1\n' >/run/hosts
mount --bind /run/hosts /etc/hosts
hostname node1
ip link set lo up
ip addr add 10.77.0.1/32 dev lo
"$pmxcfs" -l
cd /etc/pve

# Keeps the present state as the step $1. The pause ends a change of the history.
step() {
    mkdir -p "$out/$1"
    cp -a /etc/pve "$out/$1/mount"
    stat -c %s "$database-wal" >"$out/$1/wal-size"
    sleep 6
}

# Saves the standard input as Proxmox does, by a rename.
save() {
    cat >"$1.tmp.$$"
    mv "$1.tmp.$$" "$1"
}

guest=nodes/node1/qemu-server/100.conf
mkdir -p nodes/node{1,2}/qemu-server priv
printf 'dir: local\n\tpath /var/lib/vz\n' | save storage.cfg
step 0-start
printf 'cores: 2\nmemory: 2048\nname: web\n' | save $guest
step 1-create
printf 'cores: 2\nmemory: 4096\nname: web\n' | save $guest
step 2-edit
printf '\tcontent iso\n' >>storage.cfg
# Larger than a page of the database.
seq -f 'user:u%g@pve:1:0::::::' 500 | save user.cfg
step 3-append
mv $guest nodes/node2/qemu-server/
step 4-move
rm nodes/node2/qemu-server/100.conf
step 5-delete

cp "$database" "$database-wal" "$out"
tar --create --gzip --sort=name --owner=0 --group=0 --numeric-owner --file="$archive" -C "$out" .
