package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SectionFileTest {
    private static final String TEXT =
            """
            # by hand
            dir:  local
            \tpath /var/lib/vz
                content iso,backup

            nfs: nas
            \tserver 10.0.0.9
            \tdisable
            """;

    @Test
    void shouldKeepEachLineThatIsNotChanged() {
        // given
        SectionFile file = SectionFile.of("storage.cfg", Optional.of(Names.toBytes(TEXT)));

        // when
        file.put(file.find("nas").orElseThrow().with("nodes", "a").with("disable", "0"));
        file.put(file.find("local").orElseThrow().with("content", "iso").with("shared", "1"));
        file.put(new Section("dir", "old", List.of("dir: old\n", "\tpath /old\n")).named("new"));

        // then
        assertEquals(
                """
                # by hand
                dir:  local
                \tpath /var/lib/vz
                \tcontent iso
                \tshared 1

                nfs: nas
                \tserver 10.0.0.9
                \tdisable 0
                \tnodes a

                dir: new
                \tpath /old
                """,
                Names.ofBytes(file.toBytes()));
    }

    @Test
    void shouldReadProperties() {
        // given
        SectionFile file = SectionFile.of("storage.cfg", Optional.of(Names.toBytes(TEXT)));

        // when
        Section nas = file.find("nas").orElseThrow();
        file.change(section -> Optional.of(section).filter(one -> !one.id().equals("local")));

        // then
        assertEquals("nfs", nas.type());
        assertEquals(Optional.of("10.0.0.9"), nas.property("server"));
        assertEquals(Optional.of(""), nas.property("disable"));
        assertEquals(Optional.empty(), nas.property("path"));
        assertEquals(List.of(nas), file.sections());
        assertEquals(0, SectionFile.of("storage.cfg", Optional.empty()).toBytes().length);
    }

    @Test
    void shouldKnowEachTypeThatProxmoxKnows() {
        // given types with capital letters and underscores
        String text = "dir: scratch\n\tnodes c\n\nNFS: nas\n\tserver x\n\nmy_san: fast\n";
        SectionFile file = SectionFile.of("storage.cfg", Optional.of(Names.toBytes(text)));

        // when
        String type = file.find("nas").orElseThrow().type();
        file.change(section -> Optional.of(section).filter(one -> !one.id().equals("scratch")));

        // then
        assertEquals("nfs", type);
        assertEquals("NFS: nas\n\tserver x\n\nmy_san: fast\n", Names.ofBytes(file.toBytes()));
    }

    @Test
    @Tag("slow")
    void shouldKeepAnyTextAndAllOtherSections() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        String[] parts = {
            "dir: a",
            "NFS:\tb",
            "my_san:c",
            "\nlvm: e\n",
            "gpu",
            "\tpath /x",
            "  nodes a,b",
            "\tdisable",
            "\t# x",
            "# d",
            "\n",
            "\n",
            "\n",
            "\r\n",
            "\r",
            " ",
            "\u0085",
            "\u00ef\u00bb\u00bf",
            "\0",
            ":",
            "<<<",
            "e f"
        };
        int changes = 0;
        for (int run = 0; run < 20_000; run++) {
            // given
            StringBuilder text = new StringBuilder();
            for (int i = random.nextInt(20); i > 0; i--) {
                text.append(parts[random.nextInt(parts.length)]);
            }
            SectionFile file = read(text.toString());
            assertEquals(text.toString(), file.toString(), "seed " + seed);

            // when
            List<Section> before = file.sections();
            if (before.isEmpty()) {
                continue;
            }
            int index = random.nextInt(before.size());
            Section changed = before.get(index).with("nodes", "z");
            int[] place = {0};
            file.change(one -> Optional.of(place[0]++ == index ? changed : one));

            // then
            List<Section> after = read(file.toString()).sections();
            assertEquals(before.size(), after.size(), "seed " + seed);
            assertEquals(Optional.of("z"), after.get(index).property("nodes"), "seed " + seed);
            for (int i = 0; i < before.size(); i++) {
                if (i != index) {
                    assertEquals(before.get(i), after.get(i), "seed " + seed);
                    changes++;
                }
            }
        }
        assertTrue(changes > 1_000, changes + " other sections");
    }

    private static SectionFile read(String text) {
        return SectionFile.of("storage.cfg", text, Diagnostic.DISCARD);
    }
}
