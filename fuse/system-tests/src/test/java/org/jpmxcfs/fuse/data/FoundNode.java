package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.transport.raft.node.MarkFile;

/** A data directory as a start finds it, and what is left of it wherever that start is killed. */
final class FoundNode {
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";

    Path dir;

    /** Last entry of its journal before the start; 0 if the start begins another journal. */
    long last;

    /** Copies of the directory, and the system call after which each was made. */
    final Map<Path, String> killed = new LinkedHashMap<>();

    private final Set<Long> contents = new HashSet<>();

    /** A node that was stopped in good order. */
    FoundNode(Path dir) throws IOException {
        this.dir = dir;
        try (StoredNode node = StoredNode.open(dir)) {
            node.makeDirectory("nodes");
            node.makeDirectory("nodes/node1");
            node.makeDirectory("nodes/node1/qemu-server");
            node.write(GUEST, "cores: 2");
            last = node.lastIndex();
        }
    }

    /**
     * Points at which the processes of a test were killed: each is a system call between certain
     * names of files. Many starts and commands pass the same ones.
     */
    static final class Points {
        /** Of so many repetitions of a point, one is kept. */
        static final int REPETITIONS = 4;

        private final Set<String> passed = new HashSet<>();
        private final int repetitions;
        private int repeatedCount;

        Points(int repetitions) {
            this.repetitions = repetitions;
        }

        private boolean isKept(String point) {
            return passed.add(point) || ++repeatedCount % repetitions == 0;
        }
    }

    private String point(String call) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            String names = files.map(dir::relativize).sorted().toList() + call;
            return names.replace(dir.toString(), "").replaceAll("[0-9a-f-]{36}|[0-9]+", "");
        }
    }

    /**
     * Copies the directory, unless there is a copy with the same content, or enough of its point.
     */
    void keep(String call, Points points) throws IOException {
        if (points.isKept(point(call)) && contents.add(contentOf(dir))) {
            Path copy = Path.of(dir + ".killed-" + killed.size());
            // Most of a journal's newest file is room for entries.
            CommandRun.of("cp", "--archive", "--sparse=always", dir.toString(), copy.toString())
                    .requireSuccess();
            killed.put(copy, call);
        }
    }

    Path database() {
        return dir.resolve("config.db");
    }

    void sql(String content) throws SQLException {
        StoredNode.sql(
                database(),
                "UPDATE tree SET data = CAST(" + content + " AS BLOB) WHERE name = '100.conf'");
    }

    void leaveOthers() throws IOException {
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("corosync.conf", new String(StartedNode.conf("node1", "node2")));
            last = node.lastIndex();
        }
        Files.delete(database());
    }

    void kill() throws IOException {
        Path killed = Path.of(dir + ".crashed");
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("storage.cfg", "dir: " + "local".repeat(2000));
            node.materializer.flush();
            node.write("last.cfg", "only in the journal");
            last = node.lastIndex();
            node.copyTo(killed);
        }
        dir = killed;
    }

    void putOlderCopyBack() throws IOException {
        Path saved = Files.copy(database(), Path.of(dir + ".saved"));
        try (StoredNode node = StoredNode.open(dir)) {
            node.write(GUEST, "cores: 4");
            last = node.lastIndex();
        }
        Files.copy(saved, database(), StandardCopyOption.REPLACE_EXISTING);
    }

    void putBackAfterKill() throws IOException {
        Path saved = Files.copy(database(), Path.of(dir + ".saved"));
        kill();
        Files.delete(dir.resolve("config.db-wal"));
        Files.copy(saved, database(), StandardCopyOption.REPLACE_EXISTING);
    }

    void giveToPmxcfs() throws Exception {
        Path saved = Path.of(dir + ".saved");
        Backups.exportTo(database(), saved);
        Files.move(saved, database(), StandardCopyOption.REPLACE_EXISTING);
        sql("'cores: 8'");
    }

    void damageAfterKill() throws IOException {
        kill();
        try (StoredNode node = StoredNode.open(dir)) {
            node.materializer.flush();
            Path flushed = Path.of(dir + ".flushed");
            node.copyTo(flushed);
            dir = flushed;
        }
        byte[] bytes = Files.readAllBytes(database());
        int at = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("local".repeat(40));
        try (RandomAccessFile file = new RandomAccessFile(database().toFile(), "rw")) {
            file.seek(at + 50);
            file.write(new byte[100]);
        }
    }

    void deleteJournal() throws IOException {
        FileTree.delete(dir.resolve("journal"));
        Files.delete(dir.resolve("base.db"));
        last = 0;
    }

    void damageJournal() throws IOException {
        Path newest = DamagedFiles.newest(dir);
        List<DamagedFiles.Stored> entries = DamagedFiles.entries(newest);
        DamagedFiles.flip(newest, entries.get(entries.size() - 2).at() + 40);
        last = 0; // too few entries follow the gap to bridge it
    }

    void loseMiddleSegment() throws IOException {
        for (String name : List.of("lost", "later")) {
            try (StoredNode node = StoredNode.open(dir)) {
                node.write(name, 8);
                last = node.lastIndex();
            }
        }
        Files.delete(DamagedFiles.segments(dir).get(1));
    }

    void loseNewestSegment() throws IOException {
        try (StoredNode node = StoredNode.open(dir)) {
            node.write(GUEST, "cores: 4");
        }
        Files.delete(DamagedFiles.newest(dir));
    }

    /** The backup is of a running node, and overwrites a segment that has grown since. */
    void unpackBackup() throws IOException {
        Path backup = Path.of(dir + ".backup");
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write(GUEST, "cores: 4");
            last = node.lastIndex();
            node.copyTo(backup);
            node.write(GUEST, "cores: 5");
        }
        try (StoredNode node = StoredNode.open(dir)) {
            node.write(GUEST, "cores: 6");
        }
        CommandRun.of("cp", "--archive", backup + "/.", dir.toString()).requireSuccess();
    }

    void leaveHalfAnEntry() throws IOException {
        kill();
        Path newest = DamagedFiles.newest(dir);
        List<DamagedFiles.Stored> entries = DamagedFiles.entries(newest);
        DamagedFiles.Stored end = entries.get(entries.size() - 1);
        byte[] bytes = Files.readAllBytes(newest);
        int behind = (end.at() + end.length() + 3) & ~3;
        System.arraycopy(bytes, end.at() - 4, bytes, behind, end.length() + 4);
        bytes[behind + 60] ^= 1;
        Files.write(newest, bytes);
    }

    void becomeMember() throws IOException {
        List<Member> all =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> new Member(id, "node" + id, "127.0.0.1", 7000, true))
                        .toList();
        Path cluster = Files.createDirectory(dir.resolve("cluster"));
        MarkFile.found(cluster.resolve("mark.json"), new SnapshotMetadata(1, 0, all));
    }

    void editMember() throws Exception {
        becomeMember();
        sql("'cores: 3'");
    }

    void loseStateOfMember() throws IOException {
        becomeMember();
        Files.writeString(database(), "nothing that SQLite could read");
        Files.delete(dir.resolve("base.db"));
        Files.delete(new DataDirectory(dir).emptyStart());
        last = 0;
    }

    private static long contentOf(Path root) throws IOException {
        CRC32C content = new CRC32C();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted().toList()) {
                content.update(root.relativize(file).toString().getBytes());
                if (Files.isRegularFile(file)) {
                    content.update(Files.readAllBytes(file));
                }
            }
        }
        return content.getValue();
    }
}
