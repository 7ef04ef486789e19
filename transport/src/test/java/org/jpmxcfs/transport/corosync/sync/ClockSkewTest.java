package org.jpmxcfs.transport.corosync.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.LogRing;
import org.jpmxcfs.transport.corosync.wire.StatusMessage;
import org.jpmxcfs.transport.corosync.wire.StatusValue;
import org.junit.jupiter.api.Test;

/** What the group of the status values finds out about the clocks of its members. */
class ClockSkewTest {
    private static final GroupMember SELF = new GroupMember(2, 20);
    private static final GroupMember OTHER = new GroupMember(1, 10);
    private static final Epoch EPOCH = new Epoch(7, 100, 1, 10);

    private final StatusGroup group = new StatusGroup("self");
    private int seconds = 10_000;

    @Test
    void shouldWarnOnceOfAClockThatIsAhead() {
        join();

        assertEquals(1, value(600));
        assertEquals(600, ahead());
        assertEquals(0, value(600));
    }

    @Test
    void shouldWarnOnceOfAClockThatIsBehind() {
        join();
        for (int i = 0; i < 9; i++) {
            assertEquals(0, value(-600));
        }
        seconds += 10;

        assertEquals(0, ahead(), "late messages look the same");
        assertEquals(1, value(-600));
        assertEquals(-600, ahead());
        assertEquals(0, value(-600));
    }

    @Test
    void shouldNotTakeALateMessageForAClockThatIsBehind() {
        join();
        int warnings = value(-60);

        assertEquals(0, warnings);
        assertEquals(0, ahead());
    }

    @Test
    void shouldNotTakeTheMessagesOfASuspensionForAClockThatIsBehind() {
        join();
        int warnings = 0;
        for (int i = 0; i < 20; i++) {
            warnings += value(-60);
        }

        assertEquals(0, warnings);
        assertEquals(0, ahead());
    }

    @Test
    void shouldForgetADifferenceThatHasBeenCorrected() {
        join();
        value(600);
        for (int i = 0; i < 10; i++) {
            value(0);
        }

        assertEquals(0, ahead());
        assertEquals(1, value(600));
    }

    private void join() {
        step(g -> g.join(SELF));
        step(g -> g.changeMembers(List.of(SELF, OTHER), List.of(SELF)));
        deliver(new StatusMessage.SyncStart(seconds, EPOCH));
        StatusMessage state = new StatusMessage.State(seconds, EPOCH, new LogRing());
        deliver(state);
        step(g -> g.receive(SELF, state.encode()));
    }

    private int ahead() {
        return group.clockAheadSeconds(1);
    }

    /** Gives how many warnings a value of that node causes. */
    private int value(int ahead) {
        return deliver(
                new StatusMessage.SetValue(
                        seconds + ahead, 1, new StatusValue("key", new byte[1])));
    }

    private int deliver(StatusMessage message) {
        Stream<Call> effects = step(g -> g.receive(OTHER, message.encode())).stream();
        return (int) effects.filter(effect -> effect.is("warned")).count();
    }

    private List<Call> step(Consumer<? super StatusGroup> input) {
        return Call.allOf(StatusEffects.class, group.step(input, new StepTime(0, seconds)));
    }
}
