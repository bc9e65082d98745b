package dev.gramme.protocol.clock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockWatchTest {
    private static final long START_MILLIS = 1_790_000_000_000L;
    private static final long DAY = 86_400_000;

    private final List<Machine> machines = new ArrayList<>();
    private final List<NodeId> members = new ArrayList<>();
    private final Queue<Runnable> network = new ArrayDeque<>();
    private long elapsedMillis;
    private int messages;

    private final class Machine {
        final NodeId id = new NodeId("n" + machines.size());
        ClockWatch watch = new ClockWatch(id, machines.size(), false);
        long clockError;
        long missedMillis;
        int side;
        boolean isOlder;

        Now clocks() {
            return new Now((elapsedMillis - missedMillis) * 1_000_000, START_MILLIS + elapsedMillis + clockError);
        }

        Now now() {
            return watch.time().at(clocks());
        }

        long error() {
            return now().wallMillis() - START_MILLIS - elapsedMillis;
        }

        long latestError() {
            return now().latestMillis() - START_MILLIS - elapsedMillis;
        }

        String problem() {
            return watch.time().problem(clocks()).orElse("");
        }

        void restart() {
            watch = new ClockWatch(id, 1, false);
        }

        void advance() {
            if (!isOlder) {
                watch.advance(
                        members,
                        other -> machine(other).isOlder,
                        other -> machine(other).side == side,
                        clocks(),
                        this::send);
            }
        }

        void send(NodeId to, Message message) {
            Machine receiver = machine(to);
            messages++;
            network.add(() -> {
                receiver.watch.receive(id, (Message.Clock) message, receiver.clocks(), receiver::send);
                receiver.advance();
            });
        }
    }

    private Machine machine(NodeId id) {
        return machines.get(Integer.parseInt(id.name().substring(1)));
    }

    /** Returns the first machine. */
    private Machine start(long... clockErrors) {
        for (long error : clockErrors) {
            Machine machine = new Machine();
            machine.clockError = error;
            machines.add(machine);
            members.add(machine.id);
        }
        run(1);
        return machines.getFirst();
    }

    private void run(int seconds) {
        for (int tick = 0; tick < 4 * seconds; tick++) {
            elapsedMillis += 250;
            machines.forEach(Machine::advance);
            while (!network.isEmpty()) {
                network.remove().run();
            }
        }
    }

    private void assertAllAt(long error) {
        assertThat(machines).extracting(Machine::error).containsOnly(error);
        assertThat(machines).extracting(Machine::latestError).containsOnly(error);
        assertThat(machines).allMatch(machine -> machine.now().isConfirmed());
    }

    @Test
    void a_clock_that_is_nearly_right_is_used_as_it_is() {
        Machine first = start(1_500, 0, 0);
        assertThat(first.error()).isEqualTo(1_500);
        assertThat(first.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000, DAY, -DAY, -START_MILLIS})
    void a_wrong_clock_is_overruled_and_reported_until_it_is_corrected(long error) {
        Machine first = start(error, 0, 0);
        assertAllAt(0);
        assertThat(first.problem()).contains(error > 0 ? "ahead of" : "behind", "NTP");
        first.clockError = 0;
        run(1);
        assertThat(machines).extracting(Machine::problem).containsOnly("");
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY, 900})
    void a_minority_that_is_cut_off_follows_no_jumps(long step) {
        Machine first = start(0, 0, 0, 0, 0);
        for (int i = 0; i < 20; i++) {
            for (Machine machine : machines.subList(0, 2)) {
                machine.side = 1;
                machine.clockError += step;
            }
            run(1);
        }
        assertThat(first.error()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 6})
    void clocks_that_are_all_set_are_followed(int size) {
        start(new long[size]);
        for (long error : new long[] {DAY, -DAY}) {
            for (Machine machine : machines) {
                machine.clockError = error;
                run(1);
            }
            run(2);
            assertAllAt(error);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {DAY, -DAY})
    void a_ring_of_two_keeps_its_time_when_one_clock_jumps_and_its_node_restarts(long error) {
        Machine first = start(0, 0);
        first.clockError = error;
        run(5);
        assertAllAt(0);
        first.restart();
        run(5);
        assertAllAt(0);
    }

    @Test
    void two_clocks_that_never_agreed_expire_by_the_earlier_and_count_from_the_later() {
        Machine first = start(DAY, 0);
        assertThat(machines).extracting(Machine::error).containsOnly(0L);
        assertThat(machines).extracting(Machine::latestError).containsOnly(DAY);
        assertThat(first.problem()).contains("no majority decides");
    }

    @Test
    void clocks_that_were_never_set_outvote_nobody() {
        start(-START_MILLIS, -START_MILLIS, 0);
        assertAllAt(0);
    }

    @Test
    void a_suspended_machine_shortens_no_time_to_live_and_catches_up() {
        Machine first = start(0, 0, 0);
        elapsedMillis += DAY;
        first.missedMillis = DAY;
        assertThat(first.latestError()).isZero();
        run(1);
        assertAllAt(0);
    }

    @Test
    void a_machine_whose_clocks_both_stood_still_catches_up() {
        Machine first = start(0, 0, 0);
        elapsedMillis += DAY;
        first.missedMillis = DAY;
        first.clockError = -DAY;
        run(3);
        assertAllAt(0);
    }

    @Test
    void a_restarted_minority_needs_a_second_clock_and_waits_for_a_majority_first() {
        Machine first = start(0, 0, 0, 0, 0);
        machines.forEach(Machine::restart);
        machines.subList(0, 2).forEach(machine -> machine.side = 1);
        machines.getLast().side = 2;
        run(5);
        assertThat(first.now().isConfirmed()).isFalse();
        run(10);
        assertThat(first.now().isConfirmed()).isTrue();
        assertThat(machines.getLast().now().trust()).isEqualTo(Now.Trust.UNCONFIRMED);
    }

    @Test
    void a_node_that_reaches_only_older_versions_asks_nobody_and_trusts_its_clock() {
        Machine first = start(0, 0, 0);
        machines.get(1).isOlder = true;
        machines.get(2).side = 1;
        first.restart();
        messages = 0;
        run(3);
        assertThat(first.now().isConfirmed()).isTrue();
        assertThat(messages).isZero();
    }

    @Test
    void a_late_reply_is_no_reading() {
        Machine first = start(0, 0, 0);
        first.restart();
        first.advance();
        assertThat(first.now().trust()).isEqualTo(Now.Trust.UNKNOWN);
        elapsedMillis += 10_000;
        while (!network.isEmpty() && !first.now().isConfirmed()) {
            network.remove().run();
        }
        assertThat(first.error()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    @Tag("slow")
    void an_idle_node_sends_one_message_a_second(int size) {
        start(new long[size]);
        messages = 0;
        run(10);
        assertThat(messages).isEqualTo(10 * size);
    }
}
