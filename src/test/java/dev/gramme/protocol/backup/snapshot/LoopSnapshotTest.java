package dev.gramme.protocol.backup.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.RecordingEffects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.transaction.Sweep;
import dev.gramme.protocol.transaction.TransactionStatus;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A loop gives up a snapshot that may hold a part of a transaction, or may lack a value. */
class LoopSnapshotTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Key STATUS = Key.of(Catalogue.TRANSACTIONS, "t");
    private static final VersionSet OLD = strong(Content.value(Bytes.utf8("old"), ""));
    private static final VersionSet DELETED = strong(Content.delete());
    private static final VersionSet DECISION = strong(
            new TransactionStatus(TransactionStatus.State.DECIDED, Bytes.EMPTY, new Dot(7, 1), List.of(), List.of())
                    .encode(0, 0));
    private static final int MAX_BYTES = 4_096;

    private final MemoryDisk disk = new MemoryDisk(1);
    private final Sweep sweep = new Sweep(disk::read);
    private final LoopSnapshot snapshot =
            new LoopSnapshot(FiveNodes.OWNERS.getFirst(), disk, disk.losses, sweep, IntStream.of(FiveNodes.PARTITION));
    private ClusterState cluster = FiveNodes.without();
    private long nanos;

    enum Trouble {
        RING_CHANGE,
        REBUILD,
        REPLACED_FILE,
        UNREADABLE_KEY,
        PURGE,
        TOO_MANY_CHANGES,
        SILENCE,
        DECISION,
        END_OF_UNKNOWN_DECISION
    }

    @BeforeEach
    void writeValue() {
        write(KEY, OLD);
    }

    @ParameterizedTest
    @EnumSource
    void trouble_after_the_cut_prevents_the_confirmation(Trouble trouble) {
        take(SnapshotStep.WATCH, SnapshotStep.CUT);
        cause(trouble);

        assertThat(succeeds(1, SnapshotStep.CONFIRM)).isFalse();
        assertThat(succeeds(1, SnapshotStep.WATCH)).isFalse();
        assertThat(read(KEY)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"RING_CHANGE", "REBUILD", "DECISION"})
    void no_snapshot_begins_in_trouble(Trouble trouble) {
        cause(trouble);

        assertThat(succeeds(1, SnapshotStep.HOLD)).isFalse();
        assertThat(succeeds(1, SnapshotStep.WATCH)).isFalse();
    }

    @Test
    void a_decision_between_watch_and_cut_ends_the_snapshot() {
        take(SnapshotStep.WATCH);
        cause(Trouble.DECISION);

        assertThat(succeeds(1, SnapshotStep.CUT)).isFalse();
    }

    @Test
    void a_confirmed_snapshot_hides_later_writes_and_decisions() {
        take(SnapshotStep.WATCH, SnapshotStep.CUT);
        assertThat(read(KEY)).isNull();
        write(KEY, DELETED);
        take(SnapshotStep.CONFIRM);
        write(KEY, DELETED);
        cause(Trouble.DECISION);

        assertThat(read(KEY).keyStates()).map(Message.KeyState::state).containsExactly(OLD);
        assertThat(read(STATUS).keyStates())
                .singleElement()
                .matches(position -> position.state().values().isEmpty());
        take(SnapshotStep.KEEP);
    }

    @Test
    void a_page_that_is_cut_short_by_larger_earlier_states_is_not_the_last() {
        SavedStates saved = new SavedStates();
        saved.saveOnce(KEY, () -> strong(Content.value(Bytes.of(new byte[1 << 20]), "")));
        BackupPage last = new BackupPage(
                true, List.of(new Message.KeyState(KEY, 0, DELETED), new Message.KeyState(STATUS, 0, DELETED)), true);

        assertThat(saved.atCut(last).complete()).isFalse();
    }

    @Test
    void a_decision_that_only_a_page_reveals_ends_the_snapshot() {
        disk.owned.put(STATUS, DECISION);
        take(SnapshotStep.WATCH, SnapshotStep.CUT, SnapshotStep.CONFIRM);

        assertThat(read(STATUS)).isNull();
        assertThat(succeeds(1, SnapshotStep.KEEP)).isFalse();
    }

    @Test
    void a_snapshot_is_neither_continued_after_a_restart_nor_taken_over() {
        assertThat(succeeds(2, SnapshotStep.CUT)).isFalse();
        take(SnapshotStep.WATCH);
        assertThat(succeeds(2, SnapshotStep.WATCH)).isFalse();
        take(SnapshotStep.CUT);
    }

    private void cause(Trouble trouble) {
        switch (trouble) {
            case RING_CHANGE -> {
                Ring ring = cluster.view().ring();
                Proposal proposal = new Proposal(
                        1,
                        FiveNodes.OWNERS.getFirst(),
                        ring.version(),
                        Claim.change(ring, 4, ring.members().values()),
                        new TreeSet<>());
                cluster = cluster.withView(
                        Views.of(Topologies.of(1, ring, proposal, null, false, new BitSet()), new TreeMap<>()));
            }
            case REBUILD -> disk.losses.markIncomplete(FiveNodes.PARTITION);
            case REPLACED_FILE -> disk.apply(new Mutation.DropPartition(FiveNodes.PARTITION));
            case UNREADABLE_KEY -> {
                disk.broken = true;
                write(KEY, DELETED);
            }
            case PURGE -> {
                write(KEY, DELETED);
                snapshot.beforeWrite(List.of(
                        new Mutation.Purge(FiveNodes.PARTITION, PurgeFence.of(9), List.of(new KeyDigest(KEY, 0)))));
            }
            case TOO_MANY_CHANGES -> IntStream.range(0, 10).forEach(i -> write(Key.of("b", "k" + i), OLD));
            case SILENCE -> {
                nanos = event().nanosIn(LoopSnapshot.LEASE_MILLIS + 1);
                snapshot.tick(event());
            }
            case DECISION -> write(STATUS, DECISION);
            case END_OF_UNKNOWN_DECISION -> {
                disk.owned.put(STATUS, DECISION);
                write(STATUS, DELETED);
            }
        }
    }

    private void write(Key key, VersionSet state) {
        Mutation.SetState set = new Mutation.SetState(FiveNodes.PARTITION, key, state);
        snapshot.beforeWrite(List.of(set));
        sweep.entriesFor(set, () -> VersionSet.EMPTY, new WriteId(1), event());
        disk.apply(set);
    }

    private @Nullable BackupPage read(Key key) {
        return snapshot.atCut(new BackupPage(true, List.of(new Message.KeyState(key, 0, disk.owned.get(key))), false));
    }

    private void take(SnapshotStep... steps) {
        assertThat(steps).allMatch(step -> succeeds(1, step));
    }

    private boolean succeeds(long id, SnapshotStep step) {
        return snapshot.step(id, step, MAX_BYTES, event()).isOk();
    }

    private EventContext event() {
        return new EventContext(cluster, new Now(nanos, 1), new RecordingEffects());
    }

    private static VersionSet strong(Content content) {
        return Register.proposed(
                new Ballot(1, 7, 1), new Version(new Dot(7, 1), 1, content), Bytes.EMPTY, null, Bytes.EMPTY);
    }
}
