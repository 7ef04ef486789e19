#!/usr/bin/env bash
# Surprising: Java 25 prints the short name of a time zone (the pattern letter z) as an offset in Locale.ROOT, such as
# GMT+01:00, where Java 17 and 21 print CET. In Locale.US it has no name for many zones either, and it calls the summer
# time of Antarctica/Troll GMT, although that is two hours ahead.
# Why it matters: users give printed times back to commands, which must read the same instant.
# Taken care of by: org.jpmxcfs.fuse.past.TimeText and CalendarText.
# JAVA_HOME must name a JDK 25.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cat >"$folder/Names.java" <<'JAVA'
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

public class Names {
    public static void main(String[] args) {
        for (String zone : List.of("Europe/Vienna", "America/Sao_Paulo", "Antarctica/Troll")) {
            var time = Instant.parse("2026-07-15T12:00:00Z").atZone(ZoneId.of(zone));
            System.out.printf("%s (%s): root %s, US %s%n", zone, time.getOffset(),
                    DateTimeFormatter.ofPattern("z", Locale.ROOT).format(time),
                    DateTimeFormatter.ofPattern("z", Locale.US).format(time));
        }
    }
}
JAVA
"${JAVA_HOME:?name a JDK 25}/bin/java" -version 2>&1 | sed -n 1p
"$JAVA_HOME/bin/java" "$folder/Names.java" | tee "$folder/out"
diff - "$folder/out" <<'EXPECTED'
Europe/Vienna (+02:00): root GMT+02:00, US CEST
America/Sao_Paulo (-03:00): root GMT-03:00, US GMT-03:00
Antarctica/Troll (+02:00): root GMT+02:00, US GMT
EXPECTED
