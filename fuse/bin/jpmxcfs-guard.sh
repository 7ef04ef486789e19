# shellcheck shell=bash
# Limits how long calls wait in the service's mount while it has no daemon, and detaches a dead mount.
#   bash jpmxcfs-guard.sh MOUNT-POINT LOCK-FILE
#
# Between two daemons systemd keeps the mount's device open, and calls wait. It may never start the next daemon: a stop
# job that it waits for may be waiting in the mount, and so may process 1 itself. So nothing here asks systemd.
#
# A daemon has a shared lock on the file from the start of its launcher until it has ended.
set -u

readonly point=$1 lock=$2
readonly WAIT_SECONDS_MAX=8 # with DEAD_SECONDS, less than 10 s
readonly DEAD_SECONDS=1     # longer than systemd takes to start the next daemon after a crash
readonly FAILED=1 KILLED=137

# Sets connection to the number of the FUSE connection at the mount point; fails if there is none.
find_connection() {
    local device at rest
    connection=
    while read -r _ _ device _ at rest; do
        if [[ $at == "$point" ]]; then
            connection=
            [[ $rest != *' - fuse '* ]] || connection=${device#*:}
        fi
    done </proc/self/mountinfo
    [[ -n $connection ]]
}

# Asks for the free space, which the kernel never answers from its cache. Ends with FAILED if the mount is dead, and
# with KILLED if there is no answer within $1 seconds.
probe() {
    timeout --signal=KILL "$1" stat --file-system -- "$point"
} >/dev/null 2>&1

# --force aborts the connection, so that waiting calls fail. The other options keep umount from looking into the mount.
detach() {
    umount --force --lazy --no-canonicalize --internal-only -- "$point"
}

# Ends the mount if it is dead or does not answer, unless a daemon has been started. The lock then keeps the next one
# from taking the mount over meanwhile. The subshell closes the descriptors.
check_mount() (
    find_connection || return 0
    # This reaches the connection even if somebody detaches the mount, and never a later one with the same number.
    abort=/sys/fs/fuse/connections/$connection/abort
    [[ -w $abort ]] || abort=/dev/null
    exec {aborting}>"$abort" {locked}>>"$lock"

    probe "$WAIT_SECONDS_MAX"
    case $? in
        "$KILLED")
            flock --nonblock "$locked" || return 0
            echo 1 >&"$aborting"
            ! find_connection || detach
            echo "<4>$point: no daemon was started within $WAIT_SECONDS_MAX s, so the mount is ended and waiting calls fail"
            ;;
        "$FAILED")
            # While a daemon starts, errors are better for clients than an empty directory.
            ((is_stopping)) || sleep "$DEAD_SECONDS"
            flock --nonblock "$locked" && find_connection || return 0
            probe "$DEAD_SECONDS"
            (($? != FAILED)) || { detach && echo "<4>$point: the mount of a daemon that has ended is detached"; }
            ;;
    esac
)

mkdir -p -- "${lock%/*}"
# Whoever can open the file can lock it.
(umask 077 && : >>"$lock") || exit

is_stopping=0
trap 'is_stopping=1' TERM
until ((is_stopping)); do
    # Only the wait for a job in the background ends with a signal.
    flock "$lock" true &
    wait $! || { kill $!; break; }
    check_mount
    sleep 0.25
done
check_mount
exit 0
