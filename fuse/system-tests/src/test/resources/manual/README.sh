# shellcheck shell=bash
# The first command of the page.
fuse/bin/jpmxcfs mount /mnt/pve
