package dev.gramme.protocol.tombstone;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.background.Gates;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passes keep up with deletes. The interval is far below the default, so the fixed costs of a pass weigh more. */
@Tag("slow")
class PurgeThroughputTest {
    private static final int DELETES_PER_SECOND = 1_000;
    private static final int AGE_SECONDS = 2;
    private static final int STEPS_PER_SECOND = 10;

    /** At its lowest rate, a node admits one slice of this size every 25 ms, which all background work shares. */
    private static final int SLICE_BYTES = 13_000;

    private final MiniCluster nodes = new MiniCluster(
            3,
            3,
            3,
            PlaneSettings.builder()
                    .purges(PurgeLimits.DEFAULT.withAge(AGE_SECONDS * 1_000L))
                    .build());
    private int deletes;

    @ParameterizedTest
    @ValueSource(ints = {25, 500})
    void the_number_of_tombstones_stays_level_at_1000_deletes_per_second(int millisPerSlice) {
        nodes.control = node -> throttled(millisPerSlice);
        nodes.ids.forEach(nodes::start);
        nodes.diskMillis = 10;

        int most = 0;
        for (int step = 0; step < 8 * AGE_SECONDS * STEPS_PER_SECOND; step++) {
            delete(DELETES_PER_SECOND / STEPS_PER_SECOND);
            nodes.pass(1_000 / STEPS_PER_SECOND);
            most = Math.max(most, nodes.disks.get(nodes.ids.getFirst()).owned.size());
        }

        assertThat(IntStream.range(0, nodes.ring.partitions()))
                .as("the fences keep their distance from the clock, so backups stay restorable")
                .allMatch(partition -> nodes.disks
                                .get(nodes.ids.getFirst())
                                .promisedFence(partition)
                                .millis()
                        <= nodes.wallMillis() - (AGE_SECONDS - 1) * 1_000L);
        // A tombstone waits for its age, for the next pass, and for its turn in that pass.
        assertThat(most).isLessThanOrEqualTo(3 * AGE_SECONDS * DELETES_PER_SECOND);
        nodes.pass(4_000L * AGE_SECONDS);
        assertThat(nodes.count(MetricEvent.KEY_PURGED)).isEqualTo(3L * deletes);
    }

    private static Gates throttled(int millisPerSlice) {
        Gates gates = new Gates();
        gates.gate(BackgroundWork.PURGES).mostBytes = SLICE_BYTES;
        gates.gate(BackgroundWork.PURGES).pauseNanos = millisPerSlice * 1_000_000L;
        gates.gate(BackgroundWork.EXCHANGES).open = false;
        return gates;
    }

    private void delete(int keys) {
        long time = HybridLogicalClock.firstOf(nodes.wallMillis());
        for (int i = 0; i < keys; i++) {
            deletes++;
            Key key = Key.of("b", "k" + deletes);
            VersionSet tombstone =
                    VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(7, deletes), time, Content.delete()));
            nodes.disks
                    .values()
                    .forEach(disk -> disk.apply(new Mutation.SetState(nodes.ring.partitionOf(key), key, tombstone)));
        }
    }
}
