package org.jpmxcfs.fuse.cli.commands.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnitOptionsTest {
    @Test
    void shouldShareOnlyWhatBothDaemonsUnderstandAlike() {
        UnitOptions options =
                UnitOptions.parse(
                        " --web /mnt/x --metrics 5412  --data-dir /srv -f --for=1h --node=a -d");

        assertEquals("--web --metrics 5412 --node=a -d", options.shared().text());
        assertEquals("/mnt/x --data-dir /srv -f --for=1h", options.withoutShared().text());
        assertEquals(Optional.of("/srv"), options.dataDir());
    }

    @Test
    void shouldReplaceOptionsOfTheSameNameInAnySpelling() {
        UnitOptions stored = UnitOptions.parse("--metrics 1 --debug --durability always --web");

        UnitOptions merged = stored.with(UnitOptions.parse("--metrics=2 -d"));

        assertEquals("--durability always --web --metrics=2 -d", merged.text());
    }
}
