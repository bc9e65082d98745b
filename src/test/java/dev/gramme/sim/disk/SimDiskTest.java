package dev.gramme.sim.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Holdings;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimDiskTest {
    private static final Key QUARANTINED = Key.of("b", "quarantined");
    private static final Key OTHER = Key.of("b", "other");
    private static final Dot DELETE = new Dot(7, 1);
    private static final VersionSet STATE =
            VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(DELETE, 1, Content.delete()));

    private final Timeline timeline = new Timeline();
    private final SimDisk disk = new SimDisk(timeline, new Randomness(1), 0, false, lost -> {});

    @Test
    void a_quarantine_gives_up_the_states_of_its_partition_before_its_fsync() {
        append(new Mutation.SetState(0, QUARANTINED, STATE), new Mutation.SetState(1, OTHER, STATE));
        timeline.runUntil(Timeline.SECOND);

        append(new Mutation.QuarantinePartition(0));

        assertThat(disk.durable().state(QUARANTINED)).isEqualTo(STATE);
        assertThat(disk.keptStates(partition -> true).contexts()).containsOnlyKeys(OTHER);
    }

    @Test
    void a_rollback_loses_a_delete_that_was_written_and_purged_since_the_snapshot() {
        disk.takeSnapshot();
        deleteAndPurge();

        assertThat(undoneByRollback()).matches(Holdings.withVersion(OTHER, DELETE));

        disk.rollBack();
        assertThat(undoneByRollback().contexts()).isEmpty();
    }

    @Test
    void a_rollback_keeps_a_delete_that_was_purged_before_the_snapshot() {
        deleteAndPurge();
        disk.takeSnapshot();

        assertThat(undoneByRollback().contexts()).isEmpty();
    }

    @Test
    void a_rollback_keeps_a_delete_whose_tombstone_is_in_the_snapshot() {
        append(new Mutation.SetState(0, OTHER, STATE));
        timeline.runUntil(Timeline.SECOND);
        disk.takeSnapshot();
        deleteAndPurge();

        assertThat(undoneByRollback())
                .matches(Holdings.withVersion(OTHER, DELETE).negate());
    }

    private void deleteAndPurge() {
        append(new Mutation.SetState(0, OTHER, STATE));
        append(new Mutation.Purge(0, PurgeFence.NONE, List.of(new KeyDigest(OTHER, StateDigest.of(STATE)))));
        timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
    }

    private Holdings undoneByRollback() {
        return disk.undoneByRollback(key -> STATE.context());
    }

    private void append(Mutation... logEntry) {
        disk.append(List.of(logEntry), () -> {}, () -> {});
    }
}
