#!/usr/bin/env bash
# Surprising: with libfuse 2, a file that rename(2) replaces is missing for a moment: a stat at that time can say ENOENT, although the name is
# never without a file. The kernel looks the name up, and then asks for the attributes of the node that it was told of; by then libfuse knows
# that node by no name any more. libfuse 3 answers ESTALE there, upon which the kernel begins anew.
# Why it matters: programs that read a configuration while another one replaces it, as all of Proxmox VE's do, may take it for gone.
# Taken care of by: org.jpmxcfs.fuse.mount.kernel, which answers with what was there; with --binding=libfuse it is as with pmxcfs.
# Needs root, /dev/fuse, gcc and python3. Mounts the example that comes with the library, over a directory of its own.
set -euo pipefail
version=2.9.9-6+b1
folder=$(mktemp -d)
trap 'umount --lazy "$folder/mount" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -q -o APT::Sandbox::User=root "libfuse2=$version" "libfuse-dev=$version" >/dev/null
for package in ./*.deb; do dpkg-deb -x "$package" root; done
library=$(dirname "$(find root -name 'libfuse.so.2' | head -n 1)")
example=$(find root -name 'fusexmp.c*' | head -n 1)
[[ $example != *.gz ]] || { gunzip "$example"; example=${example%.gz}; }
gcc -D_FILE_OFFSET_BITS=64 -Iroot/usr/include/fuse -o example "$example" "$library/libfuse.so.2" -lpthread
mkdir mount files
LD_LIBRARY_PATH=$PWD/$library ./example "$PWD/mount"
python3 - "$PWD/mount$PWD/files" <<'PYTHON'
import multiprocessing, os, sys, time

place = sys.argv[1]
name = place + "/name"


def replace(ended):
    while not ended.value:
        open(place + "/fresh", "w").close()
        os.rename(place + "/fresh", name)


def look(ended, looks, missing):
    while not ended.value:
        looks.value += 1
        try:
            os.stat(name)
        except FileNotFoundError:
            missing.value += 1


ended, looks, missing = (multiprocessing.Value("q", 0) for _ in range(3))
open(name, "w").close()
workers = [multiprocessing.Process(target=replace, args=(ended,)), multiprocessing.Process(target=look, args=(ended, looks, missing))]
for worker in workers:
    worker.start()
deadline = time.monotonic() + 60
while missing.value == 0 and time.monotonic() < deadline:
    time.sleep(0.1)
ended.value = 1
for worker in workers:
    worker.join()
print(f"missing in {missing.value} of {looks.value} looks")
sys.exit(0 if missing.value else "this has changed")
PYTHON
echo "libfuse $version, Linux $(uname -r)"
