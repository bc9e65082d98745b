package dev.gramme.storage.hint;

import static dev.gramme.storage.Fixture.OTHER;
import static dev.gramme.storage.Fixture.key;
import static dev.gramme.storage.Fixture.persistNow;
import static dev.gramme.storage.Fixture.settings;
import static dev.gramme.storage.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.FaultyDisk;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A dropped hint counts as gone only when no crash can bring it back. */
class PendingHintDropsTest {
    private static final int P = 1;
    private static final Mutation DROP = new Mutation.DropHint(P, key(1), OTHER);

    private final FaultyDisk disk = new FaultyDisk();

    @TempDir
    private Path directory;

    private NodeStorage storage;

    @BeforeEach
    void fullDiskWithHint() {
        storage = NodeStorage.open(settings(directory), disk);
        persistNow(storage, new Mutation.SetHint(P, key(1), OTHER, state(1, "v")));
        disk.free.set(0);
    }

    @AfterEach
    void stop() {
        storage.crash();
    }

    @Test
    void a_hint_whose_drop_waits_still_counts_because_a_crash_brings_it_back() {
        Fixture.persistWaiting(storage, DROP);
        assertThat(storage.hints().read(P, key(1), OTHER)).isNull();
        assertThat(storage.hints().hasAny(P)).isTrue();
        assertThat(storage.hints().hasAny(P + 1)).isFalse();

        storage.crash();
        storage = NodeStorage.open(settings(directory));

        assertThat(storage.hints().read(P, key(1), OTHER)).isNotNull();
        assertThat(storage.hints().mayReappear(P)).isFalse();
    }

    @Test
    void too_many_waiting_drops_stop_further_ones_until_the_log_has_them() {
        Fixture.persistWaiting(
                storage,
                Collections.nCopies(PendingHintDrops.MAX_PENDING - 1, DROP).toArray(Mutation[]::new));
        assertThat(storage.hints().takesDrops()).isTrue();
        var last = Fixture.persistWaiting(storage, DROP);
        assertThat(storage.hints().takesDrops()).isFalse();

        disk.free.set(Long.MAX_VALUE);
        Fixture.await(last);

        assertThat(storage.hints().takesDrops()).isTrue();
        assertThat(storage.hints().hasAny(P)).isFalse();
    }
}
