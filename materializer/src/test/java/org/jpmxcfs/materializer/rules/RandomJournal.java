package org.jpmxcfs.materializer.rules;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RandomEntries;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.ChecksumRestart;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.RandomMutations;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.views.Bookkeeping;

/** Makes a journal that meets every rule of the tree: episodes in a random order. */
public final class RandomJournal {
    /** The requests of a node that the tree remembers. */
    private static final int WINDOW = 256;

    private static final int NODE_COUNT = 3;
    private static final byte[] TEXT = "cores: 2\n".getBytes(StandardCharsets.US_ASCII);
    private static final Transfer.Begun BEGUN = new Transfer.Begun(Transfer.Source.NODE, 2, 7, "r");

    /** A digest that a redaction has removed fits any rows. */
    private static final Transfer.Committed UNCHECKED =
            new Transfer.Committed(RemovedContent.ofSize(Limits.CHECKSUM_BYTES));

    private final Random random;
    private final Tree tree;
    private final RandomMutations mutations;
    private final List<Entry> entries = new ArrayList<>();
    private final long[] lastRequestIds = new long[NODE_COUNT + 1];
    private long term = 1; // 0 for a single node, and for a group of pmxcfs
    private int origin = 1; // 0 for a single node
    private long timeMillis = 1_000_000;

    private RandomJournal(Random random, boolean isNearlyFull) {
        this.random = random;
        this.tree = SampleJournal.base(isNearlyFull);
        this.mutations = new RandomMutations(random, tree);
    }

    /**
     * Every hundredth seed gives a nearly full tree, which is slow. Requests overtake each other
     * only with odd seeds, so that a difference in that rule does not hide all others.
     */
    public static SampleJournal of(long seed) {
        boolean isNearlyFull = seed % 100 == 0;
        RandomJournal journal = new RandomJournal(new Random(seed), isNearlyFull);
        if (isNearlyFull) {
            journal.limitsOfTree();
        } else {
            journal.episodes(seed % 2 != 0);
        }
        return new SampleJournal(isNearlyFull, journal.entries);
    }

    /** Arguments: a seed, and the file for its journal. */
    public static void main(String[] arguments) throws IOException {
        of(Long.parseLong(arguments[0])).write(Path.of(arguments[1]));
    }

    private void episodes(boolean mayOvertake) {
        List<Runnable> episodes = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            episodes.addAll(
                    List.of(
                            () -> copiesOfRequests(mayOvertake),
                            this::locks,
                            this::guests,
                            this::seal,
                            this::transfers,
                            this::transfersOfOddRows,
                            this::masks,
                            this::limitsOfFiles,
                            this::otherEngines));
        }
        Collections.shuffle(episodes, random);
        for (Runnable episode : episodes) {
            episode.run();
            List.of("d/e", TreePaths.LOCKS, "nodes/n1/qemu-server", "nodes/n2/lxc")
                    .forEach(this::directory);
            changes(60);
        }
    }

    // --- episodes -------------------------------------------------------------------------------

    private void changes(int count) {
        for (int i = 0; i < count; i++) {
            origin = 1 + random.nextInt(NODE_COUNT);
            timeMillis += random.nextInt(4) == 0 ? random.nextInt(3_000) : 0;
            Entry entry = submit(mutations.next());
            if (random.nextInt(20) == 0) {
                repeat(entry);
            }
        }
    }

    /** Copies arrive while their requests leave the window. One request arrives only as a copy. */
    private void copiesOfRequests(boolean mayOvertake) {
        Location file = file("copied");
        long lostId = ++lastRequestIds[origin];
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            ids.add(++lastRequestIds[origin]);
        }
        if (mayOvertake) {
            Collections.shuffle(ids, random);
        }
        List<Entry> copies = new ArrayList<>();
        for (long id : ids) {
            boolean isRefused = random.nextInt(4) == 0;
            copies.add(add(id, isRefused ? new Mutation.Create(file) : write(file, id % 7)));
        }
        for (int i = 0; i < WINDOW + 2; i++) {
            submit(new Mutation.VerificationAsked());
            if (i == 0 || i > WINDOW - 8) {
                copies.forEach(this::repeat);
            }
            if (i == WINDOW - 5 || (mayOvertake && i == WINDOW - 6 && random.nextBoolean())) {
                add(lostId, write(file, 20));
            }
        }
        long beforeRestart = ++lastRequestIds[origin];
        Entry remembered = submit(write(file, 30));
        lastRequestIds[origin] += 1L << 32;
        submit(write(file, 40));
        repeat(remembered);
        add(beforeRestart, write(file, 50));
    }

    private void locks() {
        Location lock = directory(TreePaths.LOCKS + "/l" + entries.size());
        submit(new Mutation.MakeDirectory(lock));
        Mutation outdatedUnlock = unlock(lock);
        long seconds = timeMillis / 1_000;
        for (long mtime : new long[] {0, seconds - 1, seconds, seconds + 60}) {
            submit(new Mutation.SetMtime(lock, mtime));
        }
        origin = origin % NODE_COUNT + 1;
        submit(new Mutation.SetMtime(lock, seconds + 61));
        submit(new Mutation.Rename(lock, Location.of("moved-lock")));
        timeMillis += 200_000; // the lock has expired
        submit(outdatedUnlock);
        Location inner = directory(lock.path() + "/inner");
        submit(new Mutation.SetMtime(inner, 0));
        submit(new Mutation.Rename(inner, Location.of("moved-lock")));
        submit(unlock(inner));
        submit(unlock(lock));
        submit(new Mutation.Delete(inner));
        Mutation unlock = unlock(lock);
        submit(unlock);
        submit(unlock);
        submit(unlock(file(lock.path())));
    }

    private void guests() {
        int id = 200 + entries.size();
        Location first = file("nodes/n1/qemu-server/" + id + ".conf");
        Location moved = withParents("nodes/n2/qemu-server/" + id + ".conf");
        Location rival = withParents("nodes/n2/lxc/" + id + ".conf");
        submit(new Mutation.Create(rival));
        submit(new Mutation.Rename(file("other"), rival));
        submit(new Mutation.MakeDirectory(rival));
        submit(new Mutation.Delete(rival));
        submit(new Mutation.Rename(file("other"), first));
        submit(new Mutation.Rename(first, moved));
        submit(new Mutation.Rename(moved, moved));
        file("nodes/a_b/lxc/" + id + ".conf");
        file("nodes/n1/lxc/0" + id + ".conf");
        Location empty = directory("e" + id);
        submit(new Mutation.Rename(empty, Location.of(empty.path() + "/below")));
        submit(new Mutation.Rename(empty, Location.of("nodes")));
        submit(new Mutation.Rename(Location.of("nodes"), empty));
        submit(new Mutation.Rename(file("other"), empty));
        // Only a transfer can give a guest two configurations.
        transferRows(row(freshInode(), inodeOf("nodes/n2/lxc"), false, id + ".conf"));
        submit(write(rival, 0));
        submit(new Mutation.Truncate(rival, 0));
        submit(new Mutation.Delete(moved));
        submit(write(rival, 0));
    }

    private void seal() {
        Location kept = file("kept");
        Location seal = file(Tree.SEAL);
        Entry held = submit(write(kept, 0));
        submit(new Mutation.Delete(kept));
        submit(write(seal, 0));
        submit(new Mutation.Rename(seal, kept));
        changes(20);
        term++;
        add(0, new Mutation.TermOpened());
        for (int i = 0; i < 3; i++) {
            add(0, new Mutation.MembersChanged(new RandomEntries(random).members()));
        }
        submit(new Mutation.VerificationAsked());
        submit(line("t", "sealed"));
        transferRows(row(freshInode(), 0, false, "s" + entries.size()));
        submit(new Mutation.Delete(random.nextBoolean() ? seal : Location.of(inodeOf(Tree.SEAL))));
        repeat(held);
        submit(write(kept, 1));
    }

    private void transfers() {
        RandomJournal other = new RandomJournal(random, false);
        other.directory("nodes/n1/qemu-server");
        other.changes(80);
        List<Transfer> parts = new ArrayList<>();
        TreeDifference.of(tree, other.tree).forEachPart(BEGUN, parts::add);
        // Large rows would only make the journal large.
        if (parts.stream()
                .anyMatch(part -> part instanceof Transfer.Row r && r.data().length > 999)) {
            transfers();
            return;
        }
        parts.add(1, new Transfer.CommonVersion(5));
        Transfer commit = parts.removeLast();

        parts.subList(1, parts.size()).forEach(this::part); // without a beginning
        part(commit);
        parts.forEach(this::part);
        part(new Transfer.Committed(new byte[Limits.CHECKSUM_BYTES]));
        part(commit);
        parts.forEach(this::part);
        submit(new Mutation.VerificationAsked()); // abandons it
        part(commit);
        part(new Transfer.Begun(Transfer.Source.DATABASE, 0, 0, "discarded by the next"));
        part(row(freshInode(), 0, false, "discarded"));
        parts.forEach(this::part);
        part(commit);
    }

    private void transfersOfOddRows() {
        long file = inodeOf(file("taken").path());
        long next = freshInode();
        transferRows(row(next, 0, false, "taken"));
        transferRows(row(next, file, false, "below-a-file"));
        transferRows(row(next, next + 9, false, "orphan"));
        transferRows(row(next, next + 1, true, "cycle"), row(next + 1, next, true, "cycle"));
        transferRows(row(next, 0, false, ".."));
        transferRows(row(next, 0, false, "a/b"));
        Transfer.Dropped dropped = new Transfer.Dropped(new long[] {file, next + 9});
        transferRows(dropped, row(file, 0, true, "taken"));
        transferRows(row(file, 0, false, "taken"), dropped);
    }

    private void masks() {
        Location file = file("redacted");
        submit(line(Bookkeeping.REPORT_TAG, "author"));
        submit(line(Bookkeeping.ACCESS_LOG_TAG, "author (entries 1 to 2)"));
        submit(line(Bookkeeping.CHECKSUM_TAG, "no mask"));
        submit(line("t", "no mask <*>"));
        submit(new Mutation.Write(file, 0, RemovedContent.ofSize(1)));
        for (Mutation masked :
                List.of(new Mutation.Write(file, 0, RemovedContent.ofSize(2)), line("t", "<**>"))) {
            submit(masked);
            changes(2);
            submit(ChecksumRestart.message(1, "n1"));
        }
        submit(ChecksumRestart.message(1, "n1"));
    }

    private void limitsOfFiles() {
        Location file = file("large");
        for (int excess = 0; excess <= 1; excess++) {
            submit(write(file, Limits.FILE_BYTES_MAX - TEXT.length + excess));
            submit(new Mutation.Truncate(file, Limits.FILE_BYTES_MAX + excess));
            submit(new Mutation.Write(file, Limits.FILE_BYTES_MAX + excess, new byte[0]));
            Location named = Location.of("n".repeat(Limits.NAME_BYTES_MAX + excess));
            submit(new Mutation.MakeDirectory(named));
            submit(new Mutation.Rename(file("renamed"), named));
            submit(new Mutation.Delete(named));
        }
        submit(write(Location.of("absent"), Mutation.Write.AT_END));
        submit(new Mutation.Truncate(file, 3));
        submit(new Mutation.Write(file, 9, new byte[0]));
        Location root = Location.of(0);
        submit(new Mutation.Create(root));
        submit(write(root, 0));
        submit(new Mutation.Delete(root));
        submit(new Mutation.SetMtime(root, 1));
        submit(new Mutation.Rename(root, file));
        submit(new Mutation.SetMtime(file, Limits.U32_MAX));
    }

    /** The entries of a group of pmxcfs and of a single node have no term and no request id. */
    private void otherEngines() {
        long raftTerm = term;
        term = 0;
        changes(20);
        origin = 0;
        for (int i = 0; i < 20; i++) {
            submit(mutations.next());
        }
        submit(new Mutation.TermOpened());
        term = raftTerm + 1;
    }

    private void limitsOfTree() {
        Location large = file("large");
        Location small = file("small");
        submit(new Mutation.Truncate(large, Limits.FILE_BYTES_MAX - TEXT.length));
        submit(write(small, 0)); // the last bytes
        for (int i = 0; i < 13; i++) {
            Location at = Location.of("last" + i);
            submit(i % 2 == 0 ? new Mutation.Create(at) : new Mutation.MakeDirectory(at));
        }
        // Raft, a single node, and a group of pmxcfs, which has no limits.
        for (int[] order : new int[][] {{1, 1}, {0, 0}, {0, 2}, {2, 1}}) {
            term = order[0];
            origin = order[1];
            submit(write(small, 1));
            submit(write(small, 0));
            submit(new Mutation.Truncate(small, TEXT.length + 2));
            submit(new Mutation.Create(small));
            submit(new Mutation.Create(Location.of("excess" + term)));
            submit(new Mutation.MakeDirectory(Location.of("excess-directory" + term)));
        }
        submit(new Mutation.Truncate(small, 0));
        for (int i = 0; i < 8; i++) {
            submit(new Mutation.Delete(Location.of("last" + i)));
        }
        changes(200);
    }

    // --- entries --------------------------------------------------------------------------------

    private Entry submit(Mutation mutation) {
        return add(term == 0 ? 0 : ++lastRequestIds[origin], mutation);
    }

    private void part(Transfer part) {
        add(0, part);
    }

    private void repeat(Entry first) {
        origin = first.origin();
        add(first.requestId(), first.mutation());
    }

    private Entry add(long requestId, Mutation mutation) {
        Entry entry = new Entry(entries.size() + 1, term, origin, requestId, timeMillis, mutation);
        entries.add(entry);
        tree.apply(entry);
        return entry;
    }

    /**
     * Higher than every version so far, even of a tree that has diverged from this one. An
     * unchecked transfer that lowered the version would make that tree reuse inodes.
     */
    private long freshInode() {
        return 1_000 + 10L * entries.size();
    }

    /** A transfer without a digest, whose rows may have fresh inodes. */
    private void transferRows(Transfer... rows) {
        part(BEGUN);
        part(new Transfer.Row(0, 0, freshInode() + 1, origin, 7, true, "", new byte[0]));
        List.of(rows).forEach(this::part);
        part(UNCHECKED);
        submit(ChecksumRestart.message(1, "n1"));
    }

    private Transfer.Row row(long inode, long parent, boolean isDirectory, String name) {
        byte[] data = isDirectory ? new byte[0] : TEXT;
        return new Transfer.Row(inode, parent, inode, origin, 7, isDirectory, name, data);
    }

    /** Makes a directory and its parents, also in the place of files. */
    private Location directory(String path) {
        Location at = withParents(path);
        if (tree.find(at) != null && !tree.find(at).isDirectory()) {
            submit(new Mutation.Delete(at));
        }
        if (tree.find(at) == null) {
            submit(new Mutation.MakeDirectory(at));
        }
        return at;
    }

    private Location file(String path) {
        Location at = withParents(path);
        submit(new Mutation.Create(at));
        return at;
    }

    private Location withParents(String path) {
        if (path.contains("/")) {
            directory(path.substring(0, path.lastIndexOf('/')));
        }
        return Location.of(path);
    }

    private long inodeOf(String path) {
        return tree.find(path).inode();
    }

    private Mutation unlock(Location at) {
        return new Mutation.Unlock(at, LockTable.checksum(tree.find(at)));
    }

    private static Mutation write(Location at, long offset) {
        return new Mutation.Write(at, offset, TEXT);
    }

    private static Mutation line(String tag, String text) {
        return new Mutation.LogMessage(6, 1, "n1", "root@pam", tag, text);
    }
}
