# shellcheck shell=bash

# Follows the log, until a login that comes after the first line has appeared. Then the reader presses Ctrl-C.
fuse/bin/jpmxcfs() {
    if [[ $1 != log ]]; then
        command jpmxcfs "$@"
        return
    fi
    /root/fuse/bin/jpmxcfs "$@" >/run/followed 2>&1 &
    while kill -0 $! && [[ ! -s /run/followed ]]; do sleep 0.1; done
    log_line root@pam "successful auth for user 'alice@pve'" || return
    while kill -0 $! && ! grep --quiet alice /run/followed; do sleep 0.1; done
    kill $!
    wait $! 2>/dev/null
    cat /run/followed
}

bench/run() { "${checkout:?}/bench/run" "$@"; }

# The first command of the page.
fuse/bin/jpmxcfs mount /mnt/pve
