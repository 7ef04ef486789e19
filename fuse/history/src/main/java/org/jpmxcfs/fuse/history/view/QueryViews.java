package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.Device;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.sqlite.GuardedQuery;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The documented views of SQL, as of one entry. Their names and columns are a promise to users; the
 * tables below them are not.
 */
public final class QueryViews {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,18})?)([KMGT]?)");

    private static final String DISKS =
            KnownSettings.rows().stream()
                    .map(Device::new)
                    .filter(Device::isDisk)
                    .map(disk -> "'" + disk.prefix() + "'")
                    .collect(Collectors.joining(", "));

    /** Stands for the value of a setting of the object {@code o}: {@code {SECTION|NAME}}. */
    private static final Pattern SETTING = Pattern.compile("\\{(\\w*)\\|(\\w+)}");

    private static final String VALUE =
            """
            (SELECT :t FROM keys k CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                JOIN texts t ON t.id = f.value
                WHERE k.section = '$1' AND k.name = '$2' AND f.until > :at AND f.since <= :at)\
            """;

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
            stored_settings AS SELECT o.kind, o.name AS object,
                iif(o.kind IN ('vm', 'ct'), CAST(o.name AS INTEGER), NULL) AS id,
                k.section, k.name AS setting, :t AS value, m.number AS change, m.time, m.user
                FROM facts f JOIN objects o ON o.id = f.object JOIN keys k ON k.id = f.key
                JOIN texts t ON t.id = f.value LEFT JOIN made_by m ON m.id = f.set_by
                WHERE f.until > :at AND f.since <= :at AND k.name != '' AND o.kind != 'file';
            settings AS SELECT * FROM stored_settings WHERE setting != 'lxc.*'
                UNION ALL SELECT kind, object, s.id, section, j.key, j.value, change, time, user
                FROM stored_settings s, json_each(by_name(s.value)) j WHERE setting = 'lxc.*';
            stored_changes AS SELECT m.number AS change, m.time, m.user, m.program, m.node,
                nullif(m.task, '') AS task, o.kind, o.name AS object,
                iif(o.kind IN ('vm', 'ct'), CAST(o.name AS INTEGER), NULL) AS id,
                k.section, nullif(k.name, '') AS setting,
                iif(e.old = 0, 'added', iif(e.new = 0, 'removed', 'changed')) AS effect,
                iif(k.name = '', NULL, :old) AS old, iif(k.name = '', NULL, :new) AS new
                FROM edits e JOIN made_by m ON m.id = e.change JOIN objects o ON o.id = e.object
                JOIN keys k ON k.id = e.key LEFT JOIN texts old ON old.id = e.old
                LEFT JOIN texts new ON new.id = e.new WHERE m.number <= :at AND o.kind != 'file';
            changes AS SELECT * FROM stored_changes WHERE setting IS NOT 'lxc.*'
                UNION ALL SELECT change, time, user, program, node, task, kind, object, id, section, name,
                iif(old IS NULL, 'added', iif(new IS NULL, 'removed', 'changed')), old, new
                FROM (SELECT change, time, user, program, node, task, kind, object, c.id, section,
                    j.key AS name, by_name(coalesce(c.old, '')) ->> ('$."' || j.key || '"') AS old,
                    by_name(coalesce(c.new, '')) ->> ('$."' || j.key || '"') AS new
                    FROM stored_changes c, json_each(by_name(concat_ws(char(10), c.old, c.new))) j
                    WHERE setting = 'lxc.*')
                WHERE old IS NOT new;
            change_names AS SELECT c.number AS change, name_of(s.name) AS name
                FROM change_log c JOIN steps s ON s.entry = c.id WHERE c.number <= :at;
            guests AS SELECT CAST(o.name AS INTEGER) AS id, o.kind AS type,
                coalesce({|name}, {|hostname}) AS name, {location|node} AS node,
                CAST({|cores} AS INTEGER) AS cores,
                CAST(replace({|memory}, 'current=', '') AS INTEGER) AS memory,
                {|template} IS '1' AS template, {|onboot} IS '1' AS onboot, {|tags} AS tags
                FROM objects o WHERE o.kind IN ('vm', 'ct') AND {location|node} IS NOT NULL
                ORDER BY 1 LIMIT -1 OFFSET 0;
            devices AS SELECT CAST(o.name AS INTEGER) AS id, k.name, :t AS value,
                rtrim(k.name, '0123456789') AS bus
                FROM keys k CROSS JOIN objects o
                CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                JOIN texts t ON t.id = f.value
                WHERE k.section = '' AND o.kind IN ('vm', 'ct') AND f.until > :at AND f.since <= :at;
            disks AS SELECT id, disk,
                iif(volume LIKE '/%', NULL, nullif(substr(volume, 1, instr(volume, ':') - 1), '')) AS storage,
                volume, CAST(bytes(option(value, 'size')) AS INTEGER) AS size,
                option(value, 'media') IS 'cdrom' AS cdrom, value
                FROM (SELECT id, name AS disk, value,
                    coalesce(option(value, ''), option(value, 'file'), option(value, 'volume')) AS volume
                    FROM devices WHERE bus IN (:disks))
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
                FROM settings WHERE kind = 'permission' ORDER BY 1, 2, 3\
            """;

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
                texts ->
                        Optional.ofNullable(
                                PropertyString.options(texts.get(0)).get(texts.get(1))));
        query.define("name_of", 1, codes -> name(codes.getFirst()));
        query.define("by_name", 1, texts -> Optional.of(byName(texts.get(0))));
        query.define("bytes", 1, texts -> bytes(texts.get(0)));
        query.define(
                "mac",
                1,
                texts ->
                        Device.MAC
                                .matcher(texts.get(0))
                                .results()
                                .findFirst()
                                .map(mac -> mac.group()));
        String at = Long.toString(index.orElse(ViewSchema.OPEN - 1));
        for (String one :
                SETTING.matcher(VIEWS)
                        .replaceAll(VALUE)
                        .replaceAll(":(t|old|new)\\b", Texts.whole("$1"))
                        .replace(":at", at)
                        .replace(":disks", DISKS)
                        .split(";\n", 0)) {
            view.database().runOnce("DROP VIEW IF EXISTS temp." + one.split(" ", 2)[0]);
            view.database().runOnce("CREATE TEMP VIEW " + one);
        }
        query.run(sql, limit, rows);
    }

    private static Optional<String> name(String code) {
        return code.matches("\\d{1,18}")
                ? Optional.of(new ChangeName(Long.parseLong(code)).toString())
                : Optional.empty();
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

    /** The raw lines of a container as a JSON object, so that each name has a row of its own. */
    private static String byName(String lines) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : lines.split("\n", -1)) {
            OptionsFile.GUEST
                    .settingIn(line)
                    .ifPresent(it -> values.merge(it.name(), it.value(), (a, b) -> a + "\n" + b));
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        values.forEach(json::put);
        return json.toString();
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
