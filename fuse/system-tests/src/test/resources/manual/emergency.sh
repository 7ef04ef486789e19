# shellcheck shell=bash
# A guest was deleted by mistake. Saves of one file within two seconds are one change.
jpmxcfs mount
add_guest 100 web
sleep 2.5
rm /etc/pve/qemu-server/100.conf
before() { [[ $1 != 'jpmxcfs db check' ]] || jpmxcfs umount; }
