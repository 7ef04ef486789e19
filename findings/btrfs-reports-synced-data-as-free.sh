#!/usr/bin/env bash
# btrfs reports the space of written data as free, even after fsync, until it commits its transaction: by default up to
# 30 s later. A program that checks statfs before each write can therefore fill the disk without seeing it get full.
# Retention gives up a history that has just grown, also if nothing is free any more (RecentGrowth).
# Needs root, loop devices and btrfs-progs. The behaviour is the kernel's.
set -euo pipefail
work=$(mktemp -d)
trap 'umount -q "$work/disk" || true; rm -rf "$work"' EXIT
truncate -s 1G "$work/image"
mkfs.btrfs -q "$work/image" >/dev/null
mkdir "$work/disk"
mount -o loop "$work/image" "$work/disk"

free_mebibytes() {
    df --output=avail --block-size=1M "$work/disk" | tail -n 1 | tr -d ' '
}

before=$(free_mebibytes)
dd if=/dev/urandom of="$work/disk/file" bs=1M count=6 conv=fsync status=none
synced=$(free_mebibytes)
sync --file-system "$work/disk"
committed=$(free_mebibytes)

echo "Linux $(uname -r), $(mkfs.btrfs --version | head -n 1)"
echo "free MiB: $before at first, $synced after a write of 6 MiB and its fsync, $committed after the commit"
((synced == before && committed <= before - 5))
