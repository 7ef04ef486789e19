# shellcheck shell=bash
# To be sourced: `run COMMAND...` leaves nothing behind, whichever way it ends, not even where it is killed.
#
# What would be in /tmp has a directory of its own, TMPDIR, by which all processes that were started are known, also
# those in the background. What they mount, and their networks, are in a namespace that ends with the last of them.
# For any other change of the machine, a program first appends a command that undoes it to the file $TMPDIR/undo.
TMPDIR=$(mktemp -d --tmpdir jpmxcfs-bench.XXXXXX)
export TMPDIR

# A process shows no environment during its exec, so one search without a result is not enough.
clear_up() {
    local found empty=0
    while ((empty < 3)); do
        found=$(processes)
        if [[ -n $found ]]; then
            empty=0
            # The words are numbers.
            # shellcheck disable=SC2086
            kill -9 $found || true
        else
            empty=$((empty + 1))
        fi
        sleep 0.1
    done 2>/dev/null
    [[ ! -e $TMPDIR/undo ]] || tac "$TMPDIR/undo" | sh 2>/dev/null || true
    rm -rf --one-file-system "$TMPDIR"
}

# Without the variable, grep finds neither itself nor tr. Those that end meanwhile are errors to it.
processes() (
    export -n TMPDIR
    { grep -lszxF "TMPDIR=$TMPDIR" /proc/[0-9]*/environ || true; } | tr -dc '0-9\n'
)
trap clear_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

run() {
    local apart=()
    if unshare --mount true 2>/dev/null; then
        apart=(unshare --mount --propagation=slave bash -c
            'mount -t tmpfs none /dev/shm && mkdir -p /run/netns && mount -t tmpfs none /run/netns && exec "$@"' run)
    fi
    # In the background, since a signal would else wait for its end.
    "${apart[@]}" "$@" &
    wait $!
}
