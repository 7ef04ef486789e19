#!/usr/bin/env bash
# Surprise: with readonly_shm=1, SQLite answers "locking protocol" if the write-ahead log is only a header. Nothing holds a lock.
# Matters: SQLite syncs the header before it writes the first frame, so each crash during that sync leaves such a log.
# Ours: materializer.sqlite.SqliteConnections reads the database file alone then.
# Seen with SQLite 3.40.1 (Debian 12) and sqlite-jdbc 3.55.0.0. SQLite gives up after 10 s.
set -euo pipefail
version=3.40.1-2+deb12u2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
apt-get download "sqlite3=$version" "libsqlite3-0=$version" >/dev/null
for package in ./*.deb; do dpkg -x "$package" root; done
LD_LIBRARY_PATH=$work/$(dirname "$(find root -name 'libsqlite3.so.0' | head -n 1)")
export LD_LIBRARY_PATH
sqlite3=root/usr/bin/sqlite3
echo "sqlite3 and libsqlite3-0 $version"
$sqlite3 live.db 'PRAGMA journal_mode=WAL' 'CREATE TABLE t (n)' 'INSERT INTO t VALUES (1)' >/dev/null
mkdir copy
$sqlite3 live.db 'INSERT INTO t VALUES (2)' '.shell cp live.db live.db-wal live.db-shm copy'
count() { $sqlite3 "file:copy/live.db?$1" 'SELECT count(*) FROM t' 2>&1 || true; }
truncate -s 56 copy/live.db-wal
echo "rows with a part of the first frame: $(count 'mode=ro&readonly_shm=1')"
truncate -s 32 copy/live.db-wal
said=$(count 'mode=ro&readonly_shm=1')
echo "rows with the header alone: $said"
echo "the same without readonly_shm: $(count mode=ro)"
[[ $said == *'locking protocol'* ]] || { echo 'changed: SQLite reads such a log now'; exit 1; }
