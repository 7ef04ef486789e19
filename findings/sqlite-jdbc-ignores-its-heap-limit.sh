#!/usr/bin/env bash
# Surprising: with sqlite-jdbc, PRAGMA hard_heap_limit is accepted and reads back, but limits nothing. The driver builds SQLite with
# SQLITE_DEFAULT_MEMSTATUS=0, and SQLite enforces the limit only while it keeps statistics of memory.
# Why it matters: the limit that one would set for a user's query leaves it all the memory of the machine.
# Taken care of by: org.jpmxcfs.materializer.sqlite.GuardedQuery, which watches the memory of the process instead.
set -euo pipefail

version=3.54.1.0
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
(cd "$folder" && mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy \
    -Dartifact="org.xerial:sqlite-jdbc:$version" -DoutputDirectory="$folder/lib")
cat >"$folder/Limit.java" <<'JAVA'
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;

public class Limit {
    public static void main(String[] args) throws SQLException {
        try (Connection database = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            long limit = number(database, "PRAGMA hard_heap_limit = 4000000");
            long used = number(database, "SELECT length(randomblob(16000000))");
            long noStatistics = number(database, "SELECT sqlite_compileoption_used('DEFAULT_MEMSTATUS=0')");
            System.out.println(limit + " " + used + " " + noStatistics);
        }
    }

    private static long number(Connection database, String sql) throws SQLException {
        try (ResultSet result = database.createStatement().executeQuery(sql)) {
            result.next();
            return result.getLong(1);
        }
    }
}
JAVA
seen=$(java -cp "$folder/lib/*" "$folder/Limit.java")
read -r limit used no_statistics <<<"$seen"

java -version 2>&1 | head -n 1
echo "sqlite-jdbc $version: the limit reads $limit bytes, a query made a value of $used bytes; built with DEFAULT_MEMSTATUS=0: $no_statistics"
[[ $limit -gt 0 && $used -gt $limit && $no_statistics -eq 1 ]]
