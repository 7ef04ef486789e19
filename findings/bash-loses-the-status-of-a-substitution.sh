#!/usr/bin/env bash
# Surprising: if the process of a substitution, <(...), ends just after Bash 5.2 has started it, `wait` returns -1 and
# not its exit status. On a busy machine, that happens to about one in a thousand processes that end at once. Here strace
# stands in for the busy machine: it delays the shell at one system call.
# Why it matters: `mount` exits with the status of a daemon that did not start, and -1 would become 255.
# Taken care of by: start_daemon in fuse/bin/jpmxcfs.
set -euo pipefail

command -v strace >/dev/null || apt-get install -y strace >/dev/null
# shellcheck disable=SC2016 # the inner shell expands it
script='exec 3< <(sleep 0.1; exit 2); read -r -u 3; wait $!; echo $?'
statuses=$(for call in {1..20}; do
    strace -o /dev/null -e inject="rt_sigprocmask:delay_exit=300000:when=$call" bash -c "$script"
done | paste -s -d ' ')
echo "bash $BASH_VERSION: the statuses of 20 processes that exit with 2: $statuses"
[[ $statuses == *-1* ]]
