package dev.gramme.runtime.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.transport.HostAndPort;
import dev.gramme.transport.PeerStatus;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SamplingTest {
    private static final long SECOND = 1_000_000_000;

    private final Sensors sensors = new Sensors();

    private static PeerStatus peer(boolean connected, long roundTripNanos, long connections, long batches) {
        return new PeerStatus(
                new HostAndPort("127.0.0.1", 1), connected, 0, "", roundTripNanos, connections, batches, 0, "", false);
    }

    private Vitals sample(long second) {
        return sensors.sample(new Vitals.Requests(0, 0, 0), Map.of(), Map.of(), Vitals.Machine.CALM, second * SECOND);
    }

    @Test
    void a_task_is_stalled_only_if_it_has_work_and_does_none() {
        AtomicLong count = new AtomicLong();
        sensors.watchTask("idle", 30, () -> new Sensors.Progress(0, 0), () -> "");
        sensors.watchTask("busy", 30, () -> new Sensors.Progress(5, count.incrementAndGet()), () -> "");
        sensors.watchTask("shrinking", 30, () -> new Sensors.Progress(99 - count.get(), 0), () -> "");
        sensors.watchTask("piling up", 30, () -> new Sensors.Progress(count.get(), 0), () -> "");
        sample(0);
        assertThat(sample(29).stalls()).isEmpty();
        assertThat(sample(30).stalls()).map(Vitals.Stall::task).containsExactly("piling up");
    }

    @Test
    void a_pause_is_not_blamed_on_the_disk_and_is_forgotten_after_the_window() {
        sensors.watchWait("disk", () -> 5 * SECOND, "");
        sensors.slept(SECOND, 5 * SECOND, 6 * SECOND);
        assertThat(sample(6).delays()).map(Vitals.Delay::share).containsExactly(0.25, 0.0);
        sensors.slept(SECOND, 0, 26 * SECOND);
        assertThat(sample(26).delays()).map(Vitals.Delay::share).containsExactly(0.0, 0.05);
    }

    @Test
    void neither_a_restart_nor_the_distance_of_a_site_counts_against_a_link() {
        PeerHistory history = new PeerHistory();
        assertThat(history.sample(peer(false, 0, 1, 0), 1, 300, false, 0).troubledShare())
                .isPositive();
        assertThat(history.sample(peer(true, 300_000_000, 2, 0), 2, 300, false, SECOND))
                .isEqualTo(new Vitals.PeerView(300, 0, 0, 0, null, 1, 300, 1, 0));
    }

    @Test
    void a_restart_is_remembered_for_half_an_hour() {
        PeerHistory history = new PeerHistory();
        history.sample(peer(true, 0, 1, 0), 1, 0, false, 0);
        history.sample(peer(true, 0, 2, 0), 2, 0, false, SECOND);
        assertThat(history.secondsSinceRestarts(1_801 * SECOND)).containsExactly(1_800L);
        assertThat(history.secondsSinceRestarts(1_802 * SECOND)).isEmpty();
    }

    @Test
    void a_stall_dates_the_last_success_and_not_the_last_idle_moment() {
        Iterator<Sensors.Progress> readings = Stream.concat(
                        Stream.of(new Sensors.Progress(0, 0), new Sensors.Progress(0, 1)),
                        Stream.generate(() -> new Sensors.Progress(1, 1, List.of(new NodeId("n6")))))
                .iterator();
        sensors.watchTask("Knitting", 30, readings::next, () -> "");
        LongStream.of(0, 10, 50).forEach(this::sample);
        assertThat(sample(80).stalls()).containsExactly(new Vitals.Stall("Knitting", 30, "", List.of("n6"), 70));
    }
}
