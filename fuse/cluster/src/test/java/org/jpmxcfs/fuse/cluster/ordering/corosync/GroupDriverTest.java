package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.transport.corosync.sync.StatusGroup;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.junit.jupiter.api.Test;

class GroupDriverTest {
    private final List<String> processed = new ArrayList<>();
    private final GroupDriver<StatusGroup> driver =
            new GroupDriver<>(new StatusGroup("node1"), "test", () -> {}) {
                @Override
                void step(Consumer<? super StatusGroup> input, StepTime now) {
                    input.accept(group);
                }

                @Override
                void lost(String reason) {}
            };

    @Test
    void shouldProcessTheFollowUpsOfAStepInTheirOrderBeforeOtherInputs() {
        // given
        Consumer<StatusGroup> first =
                _ -> {
                    processed.add("first");
                    driver.processNext(noting("follow-up of first"));
                };

        // when
        driver.process(_ -> {
            driver.process(noting("waiting"));
            driver.processNext(first);
            driver.processNext(noting("second"));
        });

        // then
        assertEquals(List.of("first", "follow-up of first", "second", "waiting"), processed);
    }

    private Consumer<StatusGroup> noting(String name) {
        return _ -> processed.add(name);
    }
}
