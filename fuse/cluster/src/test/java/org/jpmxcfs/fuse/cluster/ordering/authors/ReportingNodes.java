package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.tree.Tree;

/** Three nodes with real trees and journals. As with Corosync, only the origin has an author. */
final class ReportingNodes implements AutoCloseable {
    static final Author WORKER = new Author(0, Author.NO_LOGIN, 70, "pvedaemon worke");
    static final Author ALICE = WORKER.workingFor("alice@pve", "PUT /access/acl");
    static final Author BOB = WORKER.workingFor("bob@pve", "PUT /access/acl");

    final AtomicLong nanos = new AtomicLong();
    final List<Node> all = new ArrayList<>();
    long seconds = 1_000;

    final class Node {
        final int id;
        final StoredNode stored;
        ClaimLedger ledger;
        boolean isConnected = true;

        Node(int id, Path directory) throws IOException {
            this.id = id;
            stored = StoredNode.open(directory.resolve("node" + id));
            restart();
        }

        void restart() {
            ledger = new ClaimLedger("node" + id, stored.materializer, nanos::get);
        }

        Tree tree() {
            return stored.materializer.tree();
        }

        synchronized void append(int origin, Author by, Mutation mutation) throws IOException {
            long index = stored.lastIndex() + 1;
            Entry entry = new Entry(index, 0, origin, 0, seconds * 1000, by, mutation);
            stored.journal.append(entry);
            assertTrue(ledger.apply(entry).isDone(), entry::toString);
        }

        void change(Author by, Mutation mutation) throws IOException {
            for (Node node : all) {
                if (node.isConnected == isConnected) {
                    node.append(id, node == this ? by : Author.UNKNOWN, mutation);
                }
            }
        }

        /** Saves a file as Proxmox does, in three entries. */
        void save(Author by, String path, String text) throws IOException {
            Location temporary = Location.of(path + ".tmp." + by.pid());
            change(by, new Mutation.Create(temporary));
            change(by, new Mutation.Write(temporary, 0, text.getBytes(StandardCharsets.UTF_8)));
            change(by, new Mutation.Rename(temporary, Location.of(path)));
        }

        /** pveproxy's log names the user of some entries. */
        void logRequest(long firstIndex, long lastIndex, Author by) throws IOException {
            append(id, by, new LateAuthor(firstIndex, lastIndex, 0, by).message("node" + id));
        }

        AuthorReport report() throws MalformedException {
            return AuthorReport.decode(ledger.takeReport(true).encode());
        }

        List<LateAuthor> read(Node other) throws MalformedException {
            ledger.receive(other.id, Optional.of(other.report()));
            return ledger.takeAuthors();
        }
    }

    ReportingNodes(Path directory) throws IOException {
        StringBuilder conf = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            all.add(new Node(id, directory));
            conf.append("node {\n name: node%d\n nodeid: %1$d\n}\n".formatted(id));
        }
        all.getFirst().save(Author.UNKNOWN, "corosync.conf", conf.toString());
        all.forEach(Node::restart);
    }

    @Override
    public void close() throws IOException {
        for (Node node : all) {
            node.stored.close();
        }
    }
}
