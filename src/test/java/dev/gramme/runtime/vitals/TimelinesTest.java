package dev.gramme.runtime.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.runtime.doctor.ExaminedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays faults through the sensors of three nodes, and asks the doctor. */
class TimelinesTest {
    private static final long MILLI = 1_000_000;
    private static final long SLEEP_MILLIS = 100;

    /** Something that lasts for the first part of each period. */
    private record Episodes(long millis, long periodMillis) {
        static final Episodes NONE = new Episodes(0, 1);

        long age(long nowMillis) {
            return left(nowMillis) > 0 ? nowMillis % periodMillis : 0;
        }

        long left(long nowMillis) {
            return Math.max(0, millis - nowMillis % periodMillis);
        }
    }

    private static final class Node {
        final Sensors sensors = new Sensors();
        Episodes pauses = Episodes.NONE;
        Episodes diskStalls = Episodes.NONE;
        long readMillis = 1;
        long failedOf500;
        private long nowMillis;
        private long reads;
        private long readNanos;

        Node() {
            sensors.watchWait("writes were overdue", () -> diskStalls.age(nowMillis) * MILLI, "");
            sensors.watchLatency("a read", () -> reads, () -> readNanos, "");
        }

        Vitals runUntil(long millis) {
            while (nowMillis < millis) {
                long lateMillis = pauses.left(nowMillis + SLEEP_MILLIS);
                nowMillis += SLEEP_MILLIS + lateMillis;
                reads++;
                readNanos += readMillis * MILLI;
                sensors.slept(SLEEP_MILLIS * MILLI, lateMillis * MILLI, nowMillis * MILLI);
            }
            return sensors.sample(
                    new Vitals.Requests(500, failedOf500, 0),
                    Map.of(),
                    Map.of(),
                    Vitals.Machine.CALM,
                    nowMillis * MILLI);
        }
    }

    private final ExaminedCluster cluster = new ExaminedCluster();
    private final Node sick = new Node();
    private final Map<String, Node> nodes = Map.of("n1", new Node(), "n2", sick, "n3", new Node());
    private long nowMillis;

    private List<String> titlesAfter(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMillis += 1_000;
            nodes.forEach((id, node) -> cluster.measured.put(id, node.runUntil(nowMillis)));
        }
        return cluster.findings().stream().map(Finding::title).toList();
    }

    private void assertNamedUntilCured(String symptom, Runnable cure) {
        titlesAfter(20);
        for (int second = 0; second < 30; second++) {
            assertThat(titlesAfter(1)).singleElement().asString().startsWith("n2 is degraded: " + symptom);
        }
        cure.run();
        assertThat(titlesAfter(22)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2500, 2520", "2500, 10000", "500, 1000"})
    void a_stalling_disk(long millis, long periodMillis) {
        sick.diskStalls = new Episodes(millis, periodMillis);
        assertNamedUntilCured("writes were overdue", () -> sick.diskStalls = Episodes.NONE);
    }

    @ParameterizedTest
    @CsvSource({"450, 1050, 0", "1500, 4500, 0", "550, 1050, 200"})
    void a_stuttering_process_even_on_a_busy_host(long millis, long periodMillis, long millisOfAll) {
        Episodes ofHost = new Episodes(millisOfAll, 1_000);
        nodes.values().forEach(node -> node.pauses = ofHost);
        sick.pauses = new Episodes(millis, periodMillis);
        assertNamedUntilCured("it was paused", () -> sick.pauses = ofHost);
    }

    @Test
    void reads_that_are_slow_but_never_overdue() {
        sick.readMillis = 40;
        assertNamedUntilCured("a read typically takes 40 ms", () -> sick.readMillis = 1);
    }

    @Test
    void neither_equally_slow_disks_nor_one_bad_second_are_a_finding() {
        nodes.values().forEach(node -> node.readMillis = 40);
        assertThat(titlesAfter(20)).isEmpty();
        sick.readMillis = 20_000;
        assertThat(titlesAfter(1)).isEmpty();
    }

    @Test
    void the_members_of_a_starved_host_are_named_only_while_clients_suffer() {
        nodes.values().forEach(node -> node.pauses = new Episodes(200, 1_000));
        assertThat(titlesAfter(30)).isEmpty();
        sick.failedOf500 = 12;
        assertThat(titlesAfter(1))
                .filteredOn(title -> title.contains("it was paused"))
                .hasSize(3);
    }
}
