package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.sqlite.GuardedQuery;

/**
 * The documented views of SQL, as of one entry. Their names and columns are a promise to users; the
 * tables below them are not.
 */
public final class QueryViews {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,18})?)([KMGT]?)");
    private static final Pattern MAC = Pattern.compile("(?i)(?:[0-9a-f]{2}:){5}[0-9a-f]{2}");

    /** Stands for the value of a setting of the object {@code o}: {@code {SECTION|NAME}}. */
    private static final Pattern SETTING = Pattern.compile("\\{(\\w*)\\|(\\w+)}");

    private static final String VALUE =
            """
            (SELECT t.text FROM keys k CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                JOIN texts t ON t.id = f.value
                WHERE k.section = '$1' AND k.name = '$2' AND f.until > :at AND f.since <= :at)""";

    // "OFFSET 0" makes SQLite compute a view once and index it for a join, which it cannot do for
    // an id that is an expression.
    private static final String VIEWS =
            """
            made_by AS SELECT c.id, c.number, c.task, coalesce(n.name, CAST(c.origin AS TEXT)) AS node,
                datetime(c.time_millis / 1000, 'unixepoch', 'localtime') AS time,
                user_of(a.uid, a.login_uid, a.program, a.api_user) AS user,
                nullif(a.program, '') AS program
                FROM change_log c JOIN authors a ON a.id = c.author
                LEFT JOIN nodes n ON n.id = c.origin;
            settings AS SELECT o.kind, o.name AS object,
                iif(o.kind IN ('vm', 'ct'), CAST(o.name AS INTEGER), NULL) AS id,
                k.section, k.name AS setting, t.text AS value, m.number AS change, m.time, m.user
                FROM facts f JOIN objects o ON o.id = f.object JOIN keys k ON k.id = f.key
                JOIN texts t ON t.id = f.value LEFT JOIN made_by m ON m.id = f.set_by
                WHERE f.until > :at AND f.since <= :at AND k.name != '';
            changes AS SELECT m.number AS change, m.time, m.user, m.program, m.node,
                nullif(m.task, '') AS task, o.kind, o.name AS object,
                iif(o.kind IN ('vm', 'ct'), CAST(o.name AS INTEGER), NULL) AS id,
                k.section, nullif(k.name, '') AS setting,
                iif(e.old = 0, 'added', iif(e.new = 0, 'removed', 'changed')) AS effect,
                iif(k.name = '', NULL, old.text) AS old, iif(k.name = '', NULL, new.text) AS new
                FROM edits e JOIN made_by m ON m.id = e.change JOIN objects o ON o.id = e.object
                JOIN keys k ON k.id = e.key LEFT JOIN texts old ON old.id = e.old
                LEFT JOIN texts new ON new.id = e.new WHERE m.number <= :at;
            guests AS SELECT CAST(o.name AS INTEGER) AS id, o.kind AS type,
                coalesce({|name}, {|hostname}) AS name, {location|node} AS node,
                CAST({|cores} AS INTEGER) AS cores,
                CAST(replace({|memory}, 'current=', '') AS INTEGER) AS memory,
                {|template} IS '1' AS template, {|onboot} IS '1' AS onboot, {|tags} AS tags
                FROM objects o WHERE o.kind IN ('vm', 'ct') AND {location|node} IS NOT NULL
                ORDER BY 1 LIMIT -1 OFFSET 0;
            devices AS SELECT CAST(o.name AS INTEGER) AS id, k.name, t.text AS value,
                rtrim(k.name, '0123456789') AS bus
                FROM keys k CROSS JOIN objects o
                CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                JOIN texts t ON t.id = f.value
                WHERE k.section = '' AND o.kind IN ('vm', 'ct') AND f.until > :at AND f.since <= :at;
            disks AS SELECT id, disk, nullif(substr(volume, 1, instr(volume, ':') - 1), '') AS storage,
                volume, CAST(bytes(option(value, 'size')) AS INTEGER) AS size,
                option(value, 'media') IS 'cdrom' AS cdrom, value
                FROM (SELECT id, name AS disk, value,
                    coalesce(option(value, ''), option(value, 'file'), option(value, 'volume')) AS volume
                    FROM devices WHERE bus IN ('ide', 'sata', 'scsi', 'virtio', 'efidisk', 'tpmstate',
                        'rootfs', 'mp', 'unused'))
                ORDER BY 1, 2 LIMIT -1 OFFSET 0;
            nics AS SELECT id, name AS nic, mac(value) AS mac, option(value, 'bridge') AS bridge,
                CAST(option(value, 'tag') AS INTEGER) AS vlan,
                option(value, 'firewall') IS '1' AS firewall, value
                FROM devices WHERE bus = 'net' ORDER BY 1, 2 LIMIT -1 OFFSET 0;
            storages AS SELECT o.name AS storage, {|type} AS type, {|content} AS content,
                {|nodes} AS nodes, coalesce({|disable} != '0', 0) AS disabled
                FROM objects o WHERE o.kind = 'storage' AND {|type} IS NOT NULL ORDER BY 1;
            permissions AS SELECT substr(object, 1, instr(object, ' ') - 1) AS path,
                substr(object, instr(object, ' ') + 1) AS user, setting AS role,
                value = 'propagate' AS propagate
                FROM settings WHERE kind = 'permission' ORDER BY 1, 2, 3""";

    private QueryViews() {}

    /**
     * Runs the query of a user.
     *
     * @param index the entry after which it sees the objects; empty for the present
     */
    public static void query(
            HistoryView view,
            String sql,
            OptionalLong index,
            Duration limit,
            GuardedQuery.Rows rows)
            throws IOException {
        GuardedQuery query = new GuardedQuery(view.database());
        AuthorText authors = new AuthorText();
        query.define("user_of", 4, columns -> user(authors, columns));
        query.define(
                "option",
                2,
                texts -> Optional.ofNullable(SettingWords.options(texts.get(0)).get(texts.get(1))));
        query.define("bytes", 1, texts -> bytes(texts.get(0)));
        query.define(
                "mac",
                1,
                texts -> MAC.matcher(texts.get(0)).results().findFirst().map(mac -> mac.group()));
        String at = Long.toString(index.orElse(ViewSchema.OPEN - 1));
        for (String one :
                SETTING.matcher(VIEWS).replaceAll(VALUE).replace(":at", at).split(";\n", 0)) {
            view.database().runOnce("DROP VIEW IF EXISTS temp." + one.split(" ", 2)[0]);
            view.database().runOnce("CREATE TEMP VIEW " + one);
        }
        query.run(sql, limit, rows);
    }

    private static Optional<String> user(AuthorText authors, List<String> columns) {
        try {
            int uid = Integer.parseInt(columns.get(0));
            int loginUid = Integer.parseInt(columns.get(1));
            Author by = new Author(uid, loginUid, 0, columns.get(2), columns.get(3), "");
            return Optional.of(by).filter(Author::isKnown).map(authors::user);
        } catch (IllegalArgumentException calledByUser) {
            return Optional.empty();
        }
    }

    /** A size such as {@code 32G} in bytes. */
    private static Optional<String> bytes(String size) {
        Matcher form = SIZE.matcher(size);
        if (!form.matches()) {
            return Optional.empty();
        }
        int power = form.group(2).isEmpty() ? 0 : "KMGT".indexOf(form.group(2)) + 1;
        BigDecimal unit = BigDecimal.valueOf(1024).pow(power);
        return Optional.of(new BigDecimal(form.group(1)).multiply(unit).toBigInteger().toString());
    }
}
