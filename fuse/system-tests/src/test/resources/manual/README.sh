# shellcheck shell=bash

bench/run() { "${checkout:?}/bench/run" "$@"; }

before() { [[ $1 != 'echo two '* ]] || await_writable /tmp/demo/node2; }
