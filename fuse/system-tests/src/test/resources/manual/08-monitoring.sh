# shellcheck shell=bash
jpmxcfs mount
before() { [[ $1 != 'jpmxcfs mount'* ]] || jpmxcfs umount; }
