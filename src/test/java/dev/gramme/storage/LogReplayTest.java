package dev.gramme.storage;

import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.partition;
import static dev.gramme.storage.Fixture.set;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.file.NeededSegments;
import dev.gramme.storage.stores.LogReplay;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReplayTest {
    @TempDir
    private Path directory;

    /** A checkpoint has written the partition's file, but could not write the hint file, which holds the outbox. */
    @Test
    void pending_updates_are_replayed_although_their_partition_needs_no_replay() {
        try (NodeStorage storage = NodeStorage.open(settings(directory))) {
            NeededSegments needed = new NeededSegments(1, new TreeMap<>(Map.of(partition(1), 2L)));
            LogReplay replay = new LogReplay(storage.engine.stores, needed);

            assertThat(replay.replay(1, set(1, state(1, "value")))).isFalse();

            replay.replay(1, new Mutation.SetPendingUpdate(partition(1), key(2), state(1, "entry")));
            assertThat(storage.outboxStore().read(partition(1), key(2))).isEqualTo(state(1, "entry"));

            replay.replay(1, new Mutation.DropPendingUpdate(partition(1), key(2)));
            assertThat(storage.outboxStore().read(partition(1), key(2))).isNull();
        }
    }
}
