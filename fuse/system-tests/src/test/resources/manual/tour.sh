# shellcheck shell=bash

before() { [[ $1 != "echo 'console: "* ]] || await_writable /tmp/tour/node2; }
