#!/bin/bash
# As much of systemctl as the observer's unit needs, for a machine without systemd. See observed-node.sh.
set -eu
unit=jpmxcfs-observe.service pid=/run/observer.pid log=/run/observer.log

is_running() { [[ -e $pid && -e /proc/$(<$pid)/exe ]]; }

stop() {
    ! is_running || kill "$(<$pid)"
    while is_running; do sleep 0.1; done
}

start() {
    local daemon=(mount --foreground) options
    [[ -z ${JPMXCFS_PEER:-} ]] || daemon=(observe)
    read -r -a options < <(sed -n 's/^JPMXCFS_OBSERVE_OPTIONS="\(.*\)"$/\1/p' /etc/default/jpmxcfs)
    : >$log
    setsid jpmxcfs "${daemon[@]}" "${options[@]}" </dev/null >$log 2>&1 &
    echo $! >$pid
    until grep -qE '^jpmxcfs: (observing|mounted on)' $log; do
        is_running || { cat $log && exit 1; }
        sleep 0.1
    done
}

case $* in
    "restart $unit" | "start ${unit%.*}")
        stop
        start
        ;;
    "stop $unit" | "stop ${unit%.*}") stop ;;
    show*) if [[ ${*: -1} == "$unit" ]] && is_running; then echo active; else echo inactive; fi ;;
    enable* | disable* | daemon-reload) ;;
    *) exit 1 ;;
esac
