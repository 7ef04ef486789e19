#!/usr/bin/env bash
# A store into an evicted page of a mapped file starts readahead, which fills the page cache with large folios. From
# then on, a sync after a store of one byte writes a whole folio instead of a page. Chronicle Queue appends through such
# a mapping, so MappedPages disables readahead with MADV_RANDOM.
# Needs Python 3, and /var/tmp on XFS, or on ext4 with Linux 6.16 or newer. The behaviour is the kernel's.
set -euo pipefail
echo "Linux $(uname -r), $(findmnt --noheadings --output FSTYPE --target /var/tmp)"
python3 - <<'PYTHON'
import mmap
import os
import sys
import tempfile

PAGES = 1024


def written_bytes() -> int:
    with open("/proc/self/io") as counters:
        return next(int(line.split()[1]) for line in counters if line.startswith("write_bytes:"))


def kibibytes_per_sync(advice: int) -> int:
    with tempfile.TemporaryFile(dir="/var/tmp", buffering=0) as file:
        for _ in range(PAGES):
            file.write(bytes(mmap.PAGESIZE))
        os.fsync(file.fileno())
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        with mmap.mmap(file.fileno(), 0) as memory:
            memory.madvise(advice)
            before = written_bytes()
            for offset in range(0, len(memory), mmap.PAGESIZE):
                memory[offset] = 1
                memory.flush(offset, mmap.PAGESIZE)
            return (written_bytes() - before) // PAGES // 1024


normal, random = kibibytes_per_sync(mmap.MADV_NORMAL), kibibytes_per_sync(mmap.MADV_RANDOM)
print(f"written for each sync of one page: {normal} KiB by default, {random} KiB with MADV_RANDOM")
sys.exit(normal < 4 * random)
PYTHON
