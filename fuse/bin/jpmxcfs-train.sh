# shellcheck shell=bash
# For the launcher jpmxcfs, which sources this: makes an archive of loaded classes by one life of a daemon, of
# its history process (the engine "history"), or of an undo beside it (the engine "undo").
# The launcher sets the variables that are not set here.
# shellcheck disable=SC2154

# Makes the archives of the engine, the history process and `undo`, unless another process has done it. Each takes some
# seconds of CPU: who calls this gives it a low priority and does not wait.
make_class_archives() {
    local lock missing=()
    choose_class_archive
    # Whoever can open the file can lock it.
    (umask 077 && : >>"$archives/classes-training.lock")
    exec {lock}>>"$archives/classes-training.lock"
    flock -w 60 "$lock" || return 0
    delete_archives_of_other_builds
    scratch=$(mktemp -d "${TMPDIR:-/tmp}/jpmxcfs.XXXXXX")
    trap clean_up_training EXIT
    for engine in "$engine" history undo; do
        if ! has_intact_class_archive; then
            rm -f -- "$archive" "$archive".*
            missing+=("$engine")
        fi
    done
    for engine in "${missing[@]}"; do
        make_missing_archive
    done
}

# The first line of a key is the ID of its build.
delete_archives_of_other_builds() {
    local file
    read_build_id
    for file in "$archives"/classes-[0-9]*; do
        [[ $file =~ .*/classes-[^.]*\.[a-z]+ ]] || continue
        grep -qsxF -- "$build_id" "${BASH_REMATCH[0]}".{key,failed} || rm -f -- "$file"
    done
}

# Java writes other files beside an archive while it makes it.
clean_up_training() {
    rm -f -- "$archive".new*
    rm -rf --one-file-system -- "$scratch" 2>/dev/null || true # a mount may have stayed
    [[ -z ${root:-} ]] || give_to_owner
}

# Makes the archive by starting, using and stopping a daemon. Nothing is synced: the checksum reveals a torn file.
make_missing_archive() {
    local effect='all works without, starts take longer'
    choose_class_archive
    has_space_for_archive || die "no archive of classes is made while $archives has less than 512 MiB free; $effect"
    read_archive_key
    mkdir -p "$scratch/$engine/mount"
    (train "$scratch/$engine") || true
    # Nothing may come back of a package that was removed meanwhile.
    [[ -f $app/jpmxcfs.jar ]] || exit 0
    if ! install_archive 2>/dev/null; then
        rm -f -- "$archive" "$archive".*
        { printf '%s' "$archive_key" >"$archive.failed"; } 2>/dev/null || true # the disk may be full
        die "no archive of classes could be made with $java_home; $effect"
    fi
    rm -f -- "$archive".new*
}

install_archive() {
    [[ -s $archive.new ]] && cksum <"$archive.new" >"$archive.sum" && mv -f -- "$archive.new" "$archive" &&
        printf '%s' "$archive_key" >"$archive.key"
}

# One life of a daemon in the directory $1; Java writes the archive when it ends. It must not meet the cluster that this
# machine may be a member of: it has another corosync.conf, and no way to Corosync, whose sockets belong to a network.
# With its low priority it may take minutes on a busy machine, and who gives up is not asked again.
train() {
    local pid conf=$1/etc/corosync.conf port=$((20000 + $$ % 10000)) apart=() ordering=$engine
    mkdir "$1/etc"
    case $engine in
        netty)
            "$self" cluster create scratch --address=127.0.0.1 --port="$port" --node=scratch \
                --data-dir="$1/data" </dev/null >/dev/null 2>&1 || return
            ;;
        corosync)
            printf '%s\n' 'totem {' 'version: 2' 'cluster_name: scratch' 'config_version: 1' '}' 'nodelist {' 'node {' \
                'name: scratch' 'nodeid: 1' 'quorum_votes: 1' 'ring0_addr: 192.0.2.1' '}' '}' >"$conf"
            apart=(unshare --net)
            ;;
    esac
    if [[ $engine == history || $engine == undo ]]; then
        ordering=local
        engine=local set_java_command daemon
        choose_class_archive
    else
        set_java_command daemon -XX:AOTCacheOutput="$archive.new" -Xlog:disable
    fi
    [[ $engine != history ]] || export JPMXCFS_MAKE_ARCHIVE=-XX:AOTCacheOutput=$archive.new-history
    env -u NOTIFY_SOCKET timeout -k 5 1200 "${apart[@]}" "${java_command[@]}" mount "$1/mount" --data-dir="$1/data" \
        --run-dir="$1/run" --engine="$ordering" --corosync-conf="$conf" --node=scratch --group=root \
        --ipc-service="jpmxcfs-$$" --foreground </dev/null >/dev/null 2>&1 &
    pid=$!
    until [[ -e $1/mount/.version ]] || ! kill -0 "$pid" 2>/dev/null; do
        sleep 0.1
    done
    if mountpoint -q "$1/mount"; then
        use_once "$1/mount" >/dev/null 2>&1 || true
        [[ $engine != history ]] || use_history_once "$1" >/dev/null 2>&1 || true
        [[ $engine != undo ]] || undo_once "$1" </dev/null >/dev/null 2>&1 || true
        [[ $engine != netty ]] || admit_once "$1" "$((port + 1))" </dev/null >/dev/null 2>&1 || true
        # Also while something else on this machine looks at it, or a container that began meanwhile has a copy of it.
        # Only root may force it.
        umount --force --lazy "$1/mount" 2>/dev/null || umount --lazy "$1/mount" || true
    fi
    wait "$pid"
}

# Takes each of the usual ways through the file system at $1 once.
use_once() {
    mkdir -p "$1/nodes/scratch/qemu-server" "$1/priv/lock/scratch"
    echo scratch >"$1/nodes/scratch/qemu-server/100.conf"
    cat "$1"/.[a-z]* "$1/.jpmxcfs" "$1/nodes/scratch/qemu-server/100.conf"
    mv "$1/nodes/scratch/qemu-server/100.conf" "$1/scratch"
    echo scratch >"$1/removed"
    rm "$1/removed"
    rmdir "$1/priv/lock/scratch"
    ls -l "$1"
}

# Uses the history process of the daemon in the directory $1, and ends it. The commands of people use its archive, too.
use_history_once() {
    local pid
    "$self" status "$1/mount"
    "$self" health "$1/mount" --json
    "$self" check "$1/mount"
    "$self" history "$1/mount/scratch"
    "$self" diff "$1/mount/scratch"
    "$self" show "$1/mount/scratch" --at=-0s
    "$self" history "$1/mount/missing" || true
    pid=$(grep -o '"historyProcess":{"processId":[1-9][0-9]*' "$1/mount/.jpmxcfs") || return
    pid=${pid##*:}
    kill "$pid"
    while kill -0 "$pid"; do
        sleep 0.1
    done
    mv "$archive.new-history" "$archive.new" # before the next process can write it
}

# Edits a guest of the daemon in the directory $1, and takes that back. The undo writes the archive when it ends.
undo_once() {
    local memory change guest=$1/mount/nodes/scratch/qemu-server/100.conf
    printf 'dir: scratch\n\tpath /scratch\n\tcontent images\n' >"$1/mount/storage.cfg"
    for memory in 512 1024; do
        printf '%s\n' "memory: $memory" 'name: scratch' 'net0: virtio=BC:24:11:00:00:01,bridge=vmbr0' \
            'scsi0: scratch:100/vm-100-disk-0.raw,size=1G' | cat >"$guest.tmp.1" # a process of its own is a change of its own
        mv "$guest.tmp.1" "$guest"
    done
    change=$(grep -o '"appliedIndex":[0-9]*' "$1/mount/.jpmxcfs" | head -n 1)
    set_java_command undo -XX:AOTCacheOutput="$archive.new" -Xlog:disable
    timeout -k 5 1200 "${java_command[@]}" undo "${change##*:}" --yes --mount="$1/mount"
}

# Lets a second node with the port $2 join the daemon in the directory $1, which loads the classes of TLS for that.
admit_once() {
    "$self" cluster invite second "$1/mount" |
        "$self" cluster join --address=127.0.0.1 --port="$2" --node=second --data-dir="$1/second"
}
