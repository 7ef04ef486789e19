package org.jpmxcfs.fuse.it.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;

/**
 * A history with a made-up secret of each kind. Each secret is a word that begins with "hush",
 * names its kind, and ends with its version: 1 when it is planted, 2 after its change, and 3 in the
 * directory for {@code apply}. The text beside a secret has a word that begins with "plain".
 */
final class PlantedSecrets {
    /** The file that is written last. */
    static final String LAST_FILE = "last.txt";

    /** Reverses the text after it. It is in the name of a user and of a guest. */
    static final String REVERSING = "\u202e";

    private static final Pattern SECRET = Pattern.compile("hush\\w*");
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{8,}");
    private static final String GUEST = ClusterStory.vm("node1", 100);

    /** A line "== PATH" begins a file, and ^ stands for the version. */
    private static final String FILES =
            """
            == priv/token.cfg
            ops@pve!ci hushToken^
            == priv/storage/backup.pw
            hushStorageFile^
            == nodes/node1/priv/note
            hushOfNode^
            == nodes/node1/pve-ssl.key
            hushKeyFile^
            == nodes/node1/privkey.pem
            -----BEGIN PRIVATE KEY-----
            MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQ+hushPemAlone^
            -----END PRIVATE KEY-----
            == nodes/node1/pveproxy-ssl.pem
            -----BEGIN CERTIFICATE-----
            MIIDazCCAlOgAwIBAgIUJ0zq0d8cQ0lVbm90QVJlYWxDZXJ0+plainWithKey^
            -----END CERTIFICATE-----
            -----BEGIN EC PRIVATE KEY-----
            MHcCAQEEIG5vdEFSZWFsS2V5bm90QVJlYWxLZXlub3RB+hushPemWithCert^
            -----END EC PRIVATE KEY-----
            == pve-root-ca.pem
            -----BEGIN CERTIFICATE-----
            MIIDazCCAlOgAwIBAgIUJ0zq0d8cQ0lVbm90QVJlYWxDZXJ0+plainCert^
            -----END CERTIFICATE-----
            == nodes/node1/qemu-server/101.conf
            #-----BEGIN OPENSSH PRIVATE KEY-----
            #b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAAB+hushInNotes^
            #-----END OPENSSH PRIVATE KEY-----
            name: plainNotes^
            == nodes/node1/qemu-server/102.conf
            cipassword hushWithoutColon^
            name: plainMistyped^
            == nodes/node1/lxc/103.conf
            hostname: plainContainer^
            lxc.environment: MODE=hushVariable^
            == storage.cfg
            cifs: share
            \tserver plainServer^
            \tpassword hushSetting^
            \toptions vers=3,password=hushOption^
            \tnodes node1,gone
            == status.cfg
            influxdb: indented
            \tserver plainIndented^
            \tpassword=hushIndented^

            influxdb: unindented
            \tserver plainUnindented^
            password hushUnindented^
            == domains.cfg
            openid: sso
            \tclient-id plainClient^
            \tclient-key hushClientKey^
            == datacenter.cfg
            http_proxy: http://anna:hushInUrl^@plainProxy^:3128
            == jobs.cfg
            vzdump: nightly
            \tcomment password=hushBesideFinding^
            \tstorage share
            \tvmid 100,999
            == hook.sh
            PASSWORD=hushInScript^
            echo plainScript^
            """;

    private final Map<String, Long> indexes = new HashMap<>();
    private final ClusterStory story;

    private PlantedSecrets(ClusterStory story) {
        this.story = story;
    }

    /**
     * Writes the history into a data directory. It is dated an hour ago, so that no report waits
     * for a change to end, and has the authors that only Proxmox's API can give.
     *
     * @return the numbers of some entries, by the placeholders that stand for them
     */
    static Map<String, Long> writeHistory(Path data) throws IOException {
        try (ClusterStory story = new ClusterStory(data)) {
            story.makeBase();
            story.at(Instant.now().minus(Duration.ofHours(1)));
            PlantedSecrets planted = new PlantedSecrets(story);
            planted.plant();
            planted.change();
            return planted.indexes;
        }
    }

    private void plant() throws IOException {
        story.later(ClusterStory.VIM).save("user.cfg", "user:ops@pve:1:0::::::\n");
        saveFiles(1);
        editGuest(1);
        story.later(ClusterStory.VIM)
                .save("priv/moved.txt", "hushBeforeMove1\n")
                .save("priv/deleted.txt", "hushDeleted1\n")
                .save("deleted.pem", files(1).get("nodes/node1/privkey.pem"))
                .save("cleaned.pem", files(1).get("nodes/node1/pveproxy-ssl.pem"))
                .save("nodes/gone/config", "description: password=hushOfGoneNode1\n");
        indexes.put("PLANTED", story.lastIndex());
    }

    private void change() throws IOException {
        saveFiles(2);
        editGuest(2);
        indexes.put("GUEST_EDIT", story.lastIndex());
        story.later(ClusterStory.VIM).save("priv/moved.txt", "plainAfterMove\n");
        story.later(ClusterStory.VIM).move("priv/moved.txt", "moved.txt");
        story.later(ClusterStory.VIM).delete("priv/deleted.txt");
        story.later(ClusterStory.VIM).delete("deleted.pem");
        story.later(ClusterStory.VIM).save("cleaned.pem", files(2).get("pve-root-ca.pem"));
        story.later(ClusterStory.VIM)
                .save(ClusterStory.vm("node2", 104), "cipassword: hushMigrated1\n");
        story.later(ClusterStory.VIM)
                .move(ClusterStory.vm("node2", 104), ClusterStory.vm("node1", 104));
        story.later(ClusterStory.worker(Names.ofText("eve" + REVERSING + "@pve"), ""))
                .save(
                        ClusterStory.vm("node1", 104),
                        "cipassword: hushMigrated2\nname: a" + REVERSING + "b\n");
        story.later(ClusterStory.VIM).save(LAST_FILE, "plainLast\n");
        indexes.put("CHANGED", story.lastIndex());
    }

    private void saveFiles(int version) throws IOException {
        for (Map.Entry<String, String> file : files(version).entrySet()) {
            story.later(ClusterStory.worker("ops@pve", "")).save(file.getKey(), file.getValue());
            if (file.getKey().equals("domains.cfg")) {
                indexes.put(version == 1 ? "REALM_ADDED" : "REALM_EDIT", story.lastIndex());
            }
        }
    }

    /** Proxmox writes such a request to the cluster log, with all of its values. */
    private void editGuest(int version) throws IOException {
        String request =
                "update VM 100: -name plainGuest^ -cipassword hushInRequest^"
                        .replace("^", String.valueOf(version));
        Author api = ClusterStory.worker("ops@pve", request);
        String note = "mounted //anna:hushInLog" + version + "@plainInLog/share";
        story.later(ClusterStory.VIM)
                .add(new Mutation.LogMessage(6, 1, "node1", "root@pam", "script", note));
        story.later(api)
                .add(
                        new Mutation.LogMessage(
                                6, api.pid(), "node1", "ops@pve", "pvedaemon", request))
                .save(
                        GUEST,
                        """
                        args: -object secret,id=sec0,data=hushForQemu^
                        cipassword: hushCloudInit^
                        name: plainGuest^
                        """
                                .replace("^", String.valueOf(version)));
    }

    /** Writes the third version of the files, as somebody would who wants to apply them. */
    static void writeWanted(Path directory) throws IOException {
        for (Map.Entry<String, String> file : files(3).entrySet()) {
            Path path = directory.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
    }

    private static Map<String, String> files(int version) {
        Map<String, String> files = new LinkedHashMap<>();
        for (String file : FILES.replace("^", String.valueOf(version)).split("(?m)^== ", -1)) {
            if (!file.isEmpty()) {
                String[] pathAndText = file.split("\n", 2);
                files.put(pathAndText[0], pathAndText[1]);
            }
        }
        return files;
    }

    /** The secrets in a text, also those in Base64. */
    static Set<String> foundIn(String text) {
        return SECRET.matcher(withDecoded(text))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A text, followed by what its words mean in Base64, wherever in a word the code begins. */
    static String withDecoded(String text) {
        StringBuilder all = new StringBuilder(text);
        for (String word : BASE64.matcher(text).results().map(MatchResult::group).toList()) {
            for (int start = 0; start < 4; start++) {
                int end = word.length() - ((word.length() - start) % 4 == 1 ? 1 : 0);
                byte[] decoded = Base64.getDecoder().decode(word.substring(start, end));
                all.append('\n').append(new String(decoded, ISO_8859_1));
            }
        }
        return all.toString();
    }
}
