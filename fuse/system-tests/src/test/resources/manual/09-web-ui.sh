# shellcheck shell=bash
before() { [[ $1 != 'jpmxcfs web' ]] || add_guest 100 web; }
