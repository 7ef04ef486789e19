#!/usr/bin/env bash
# Surprise: an update of an RRD file fails at once with "could not lock RRD" while another process reads the file.
# Matters: Proxmox reads these files for its graphs, so a writer that calls librrd once loses the sample of that moment.
# Ours: transport.rrd.RrdArchive repeats the call until the reader has gone.
# Seen with rrdtool and librrd8 1.7.2 (Debian 12). Needs python3 and librrd's libraries from the release.
set -euo pipefail
version=1.7.2-4+b8
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download "rrdtool=$version" "librrd8=$version" >/dev/null
for package in ./*.deb; do dpkg -x "$package" root; done
LD_LIBRARY_PATH=$work/$(dirname "$(find root -name 'librrd.so.8' | head -n 1)")
export LD_LIBRARY_PATH
rrdtool=root/usr/bin/rrdtool
echo "rrdtool and librrd8 $version"
$rrdtool create load.rrd --start 1000000000 --step 60 DS:load:GAUGE:120:0:U RRA:AVERAGE:0.5:1:10
# The lock that "rrdtool fetch" holds while it reads: fcntl(F_SETLK) with F_RDLCK on the whole file.
said=$(python3 -c '
import fcntl, subprocess, sys
with open("load.rrd") as file:
    fcntl.lockf(file, fcntl.LOCK_SH)
    subprocess.run(sys.argv[1:], stderr=subprocess.STDOUT, timeout=10)
' $rrdtool update load.rrd 1000000060:1)
echo "update beside a reader: ${said:-done}"
$rrdtool update load.rrd 1000000120:1
echo "update without a reader: done"
[[ $said == *'could not lock RRD'* ]] || { echo 'changed: the update does not fail any more'; exit 1; }
