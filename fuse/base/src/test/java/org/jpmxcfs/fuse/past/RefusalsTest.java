package org.jpmxcfs.fuse.past;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RefusalsTest {
    private static final Location FILE = Location.of("f");

    @TempDir Path dir;

    @Test
    void shouldNotFailIfAnEntryCannotBeApplied() throws Exception {
        try (StoredNode node = StoredNode.open(dir)) {
            // given an entry that changes a part of a content, which is damaged
            node.write("f", "0123456789");
            node.materializer.copyTo(node.data().base());
            try (Connection base =
                            DriverManager.getConnection("jdbc:sqlite:" + node.data().base());
                    Statement damage = base.createStatement()) {
                String sql = "UPDATE tree SET data = CAST('01234x6789' AS BLOB) WHERE name = 'f'";
                assertEquals(1, damage.executeUpdate(sql));
            }
            long first = node.lastIndex() + 1;
            node.submit(new Mutation.Write(FILE, 3, new byte[1]));
            node.submit(new Mutation.Create(Location.of("g")));

            for (long from = first; from <= first + 1; from++) {
                // when
                try (Refusals refusals = new Refusals(node.data(), from);
                        JournalReader reader = node.journal.reader(from)) {
                    Entry entry = reader.next();
                    assertEquals(from, entry.index());
                    // then
                    assertEquals(Optional.empty(), refusals.of(entry));
                }
            }
        }
    }
}
