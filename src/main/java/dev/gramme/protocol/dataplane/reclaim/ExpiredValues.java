package dev.gramme.protocol.dataplane.reclaim;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.index.ExpiredSiblings;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches one data loop's partitions for expired values, pass after pass, and frees their bytes. Not thread-safe. */
public final class ExpiredValues {
    private static final Knob PAGE_KEYS = new Knob("page of expired values", 256, 1);
    private static final int PAGE_BYTES = 512 << 10;

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final int afterMillis;
    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;
    private final Coordinator coordinator;
    private final BackgroundBudget budget;
    private final ReclaimPace pace;

    private final List<PartitionSearch> searches = new ArrayList<>();
    /** The writes of stubs that have not ended. */
    private final List<WriteId> writes = new ArrayList<>();

    private int nextPartition;
    private boolean isStarted;
    private boolean isInPass;
    private long nextPassNanos;

    /** @param expiredMillis the time by which the candidates had expired */
    private record Found(ReplicaStore.Candidates candidates, long expiredMillis) {}

    /** @param afterMillis how long a value stays whole after its expiry, and the pause between two passes */
    public ExpiredValues(
            NodeId self,
            LoopPartitions loopPartitions,
            int afterMillis,
            ReplicaStore store,
            IncompletePartitions incompletePartitions,
            Coordinator coordinator,
            BackgroundBudget budget) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.afterMillis = afterMillis;
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.coordinator = coordinator;
        this.budget = budget;
        this.pace = new ReclaimPace(afterMillis);
        this.nextPartition = loopPartitions.first();
    }

    public ReclaimPace pace() {
        return pace;
    }

    public boolean isBusy() {
        return isInPass;
    }

    /** Whether the write only stores stubs, and so is no change for indexes and streams. */
    public boolean storesStubs(WriteId writeId) {
        return writes.contains(writeId);
    }

    /** Must come first in its event, while the store shows all writes, purges and drops. */
    public void tick(EventContext event) {
        if (!isStarted) {
            isStarted = true;
            nextPassNanos = event.nanosIn(afterMillis);
        }
        if (event.nanos() - nextPassNanos < 0) {
            return;
        }
        int partitions = event.cluster().view().ring().partitions();
        while (searches.size() < DiskReads.MAX_PAGES_OF_TASK && nextPartition < partitions) {
            if (mayReclaim(nextPartition, event)) {
                searches.add(new PartitionSearch(nextPartition));
            }
            nextPartition = loopPartitions.after(nextPartition);
        }
        searches.forEach(search -> search.advance(event));

        searches.removeIf(PartitionSearch::isOver);
        isInPass = !searches.isEmpty() || nextPartition < partitions;
        if (!isInPass) {
            nextPartition = loopPartitions.first();
            nextPassNanos = event.nanosIn(pace.endPass());
        }
    }

    /** The part of a tick that may cause other writes than those of stubs. */
    public void readStrongValues(EventContext event) {
        searches.forEach(search -> search.strong.readMore(event));
    }

    private boolean mayReclaim(int partition, EventContext event) {
        ClusterView view = event.cluster().view();
        // An unconfirmed clock may be far ahead, and would turn live values into stubs. A partition that is being
        // received or rebuilt is left to a later pass, which only postpones its stubs.
        return event.now().isConfirmed()
                && view.topology().settled().owns(self, partition)
                && !incompletePartitions.isIncomplete(partition)
                && store.holds(partition)
                && store.takesDeletes();
    }

    /** Handles one page at a time, and leaves failures to the next pass. */
    private final class PartitionSearch {
        private final int partition;
        private final PolledPage<Found> page = new PolledPage<>(BackgroundWork.EXPIRY);
        private final StrongExpiries strong = new StrongExpiries(coordinator, pace);

        private @Nullable Key last;
        private boolean isReading;
        private boolean isWriting;
        private boolean isAtEnd;

        PartitionSearch(int partition) {
            this.partition = partition;
        }

        boolean isOver() {
            return isAtEnd && !isWriting && strong.isIdle();
        }

        void advance(EventContext event) {
            isAtEnd |= !mayReclaim(partition, event);
            if (isAtEnd || isWriting || !strong.isIdle()) {
                return;
            }
            try {
                if (poll(event) instanceof Found found) {
                    isReading = false;
                    last = found.candidates.last();
                    isAtEnd = last == null;
                    // The clock may have been set back during the read. Then these values may not have expired after
                    // all, so skip the page.
                    if (found.expiredMillis <= event.now().confirmedMillis()) {
                        reclaim(found, event);
                    }
                }
            } catch (UnreadableException alreadyReported) {
                isAtEnd = true;
            }
        }

        private @Nullable Found poll(EventContext event) {
            boolean isHurried = pace.isHurried(event.nanos());
            if (!isReading && !isHurried && !budget.isOpen(event.nanos())) {
                return null;
            }
            isReading = true;
            Key after = last;
            int maxBytes = isHurried ? PAGE_BYTES : budget.sliceBytes(PAGE_BYTES);
            long expiredMillis = event.now().confirmedMillis() - afterMillis;
            Found found = page.poll(
                    partition,
                    () -> new Found(
                            store.expiredValues(partition, after, maxBytes, event.knob(PAGE_KEYS), expiredMillis),
                            expiredMillis),
                    event);
            if (found != null && !isHurried) {
                charge(found.candidates, maxBytes, event);
            }
            return found;
        }

        private void charge(ReplicaStore.Candidates found, int maxBytes, EventContext event) {
            // A page that is not the last has reached a limit, and costs the whole slice, however little it has found.
            long bytes = found.last() != null
                    ? maxBytes
                    : found.entries().stream()
                            .mapToLong(entry -> StateCodec.sizeHint(entry.state()))
                            .sum();
            if (bytes > 0) {
                budget.used(bytes, event.nanos());
            }
        }

        private void reclaim(Found found, EventContext event) {
            found.candidates.keep().run();
            // One owner's read deletes a strong value at all of them, so the others leave it alone.
            boolean readsStrongKeys = self.equals(event.cluster().view().firstDeletingOwner(partition));
            List<Mutation> stubs = new ArrayList<>();
            for (ReplicaStore.Entry entry : found.candidates.entries()) {
                if (event.cluster().policy(entry.key()) == ConflictPolicy.STRONG) {
                    if (readsStrongKeys) {
                        strong.add(entry);
                    }
                } else if (entry.state().register() == null
                        && !ExpiredSiblings.areNeededByIndex(
                                entry.state(),
                                event.cluster().bucket(entry.key().bucket()),
                                found.expiredMillis)) {
                    // A state with a register was left out: it is strong, even if this node's catalogue does not say
                    // so.
                    VersionSet state = Stub.inPlaceOfExpired(entry.state(), found.expiredMillis);
                    // The key may have been written, renewed or purged during the read, which the stub would undo. A
                    // stub keeps its state's digest, so write it only if the stored digest is still the same.
                    if (state.hasStubs() && store.digest(partition, entry.key()) == StateDigest.of(state)) {
                        stubs.add(new Mutation.SetState(partition, entry.key(), state));
                    }
                }
            }
            if (!stubs.isEmpty()) {
                write(stubs, event.out());
            }
        }

        /** No acknowledgement has to wait for this write, because the disk has an equivalent state without it. */
        private void write(List<Mutation> stubs, Effects out) {
            WriteId writeId = out.persist(stubs);
            writes.add(writeId);
            isWriting = true;
            out.await(writeId, (ended, at) -> {
                writes.remove(writeId);
                isWriting = false;
                stubs.forEach(stub -> at.out().count(MetricEvent.VALUE_RECLAIMED));
                pace.reclaimed(stubs.size(), at.nanos());
            });
        }
    }
}
