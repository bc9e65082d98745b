package dev.gramme.protocol.erasure;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Backoff;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.index.IndexCheckTrigger;
import dev.gramme.protocol.index.IndexUpkeep;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.tombstone.PurgeLimits;
import dev.gramme.protocol.tombstone.TombstonePurge;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes one data loop's partitions through the steps of a round that concern their states. Not thread-safe. */
public final class LoopErasure {
    /** Whether a peer's states from before a time have been merged here. If not, it asks for an exchange. */
    @FunctionalInterface
    public interface Comparisons {
        boolean catchUpWith(NodeId peer, int partition, long sinceNanos);
    }

    /** Whether an entry that is still in the outbox needs its update of this hybrid logical time no longer. */
    @FunctionalInterface
    public interface Deliveries {
        boolean isPast(int partition, Key entry, long time);
    }

    /** Writes a key through its coordinator. */
    @FunctionalInterface
    public interface Writer {
        void put(Consumer<PutOutcome> then, PutCommand command, EventContext event);
    }

    /** The parts of the data plane that the steps use. */
    public record Parts(
            NodeId self,
            ReplicaStore store,
            Hints hints,
            OutboxStore outbox,
            Deliveries deliveries,
            IndexCheckTrigger checkRequests,
            IndexUpkeep indexes,
            TombstonePurge purge,
            Comparisons comparisons,
            Writer writer,
            BackgroundBudget budget,
            long purgeAgeMillis) {}

    /** Deliveries and exchanges go on by themselves, and are only looked at this often. */
    private static final int POLL_MILLIS = 50;

    /** The most partitions whose exchanges are requested at once. */
    private static final int MAX_COMPARED = 16;

    /** The most partitions that are fenced at once, which leaves room for the purges of tombstones. */
    private static final int MAX_FENCED = 8;

    private final Parts parts;
    private final LoopPartitions loopPartitions;
    private final SortedSet<Integer> left = new TreeSet<>();
    private final SortedMap<Integer, OutboxWait> outboxes = new TreeMap<>();
    private final SortedMap<Integer, FenceWait> fences = new TreeMap<>();
    private final List<RemainsScan> scans = new ArrayList<>();
    private final SortedMap<Integer, List<Hold>> remains = new TreeMap<>();

    /** The partitions that had something to forget, so that their remains must be noted again. */
    private final SortedSet<Integer> toAudit = new TreeSet<>();

    /** The unfinished writes of forgotten states. */
    private final List<WriteId> writes = new ArrayList<>();

    private final Backoff pause = new Backoff(POLL_MILLIS, POLL_MILLIS);
    private @Nullable ErasureTask task;
    private long stepBeganNanos;

    public LoopErasure(Parts parts, LoopPartitions loopPartitions) {
        this.parts = parts;
        this.loopPartitions = loopPartitions;
    }

    /**
     * Works on this task from now on, and returns how far it is.
     *
     * @param wanted null to stop
     */
    public StepProgress workOn(@Nullable ErasureTask wanted, EventContext event) {
        if (!Objects.equals(wanted, task)) {
            begin(wanted, event);
        }
        // Without purges there are no fences, so a delayed write may bring any old value back into a file.
        Stream<Hold> unfenced = purges() ? Stream.empty() : Stream.of(Hold.of(Hold.Cause.TOMBSTONES, ""));
        return new StepProgress(
                left.size() + scans.size(),
                Hold.combine(Stream.concat(unfenced, remains.values().stream().flatMap(List::stream))));
    }

    private boolean purges() {
        return parts.purgeAgeMillis < PurgeLimits.NEVER;
    }

    private void begin(@Nullable ErasureTask wanted, EventContext event) {
        if (wanted == null || task == null || wanted.attempt() != task.attempt()) {
            remains.clear();
            toAudit.clear();
        }
        task = wanted;
        stepBeganNanos = event.nanos();
        left.clear();
        outboxes.clear();
        fences.clear();
        scans.clear();
        if (wanted != null) {
            for (int partition :
                    loopPartitions.among(event.cluster().view().ring().partitions())) {
                if (wanted.step() != ErasureStep.AUDIT || toAudit.contains(partition)) {
                    left.add(partition);
                }
            }
        }
    }

    public boolean isBusy() {
        return !scans.isEmpty();
    }

    /** Whether the write only forgets remains, and so is no change for indexes and streams. */
    public boolean forgets(WriteId writeId) {
        return writes.contains(writeId);
    }

    /** Must come before the tick writes any other states than stubs, while the store shows all writes and purges. */
    public void tick(EventContext event) {
        if (task == null) {
            return;
        }
        switch (task.step()) {
            case DELIVER, DELIVER_REPAIRED, DELIVER_FORGOTTEN -> poll(this::isDelivered, Integer.MAX_VALUE, event);
            case COMPARE ->
                poll(
                        (partition, at) -> isCompared(partition, at) && parts.checkRequests.hasRequestedAll(at),
                        MAX_COMPARED,
                        event);
            case CHECK_INDEXES ->
                poll((partition, at) -> parts.indexes.isChecked(partition, at.cluster()), Integer.MAX_VALUE, event);
            case COMPARE_FORGOTTEN -> poll(this::isCompared, MAX_COMPARED, event);
            case FENCE, FILES, CONFIRM -> {}
            case FORGET, AUDIT, AUDIT_HEADS, AUDIT_PAGES -> scan(task, event);
        }
    }

    /** The part of a tick that causes writes through coordinators and purges. */
    public void sendCommands(EventContext event) {
        scans.forEach(scan -> scan.sendCommands(event));
        if (task != null && task.step() == ErasureStep.FENCE) {
            poll(this::isFenced, MAX_FENCED, event);
        }
    }

    private void poll(BiPredicate<Integer, EventContext> isDone, int maxWaiting, EventContext event) {
        if (pause.isDue(event.nanos())) {
            pause.failed(event.nanos());
            int waiting = 0;
            for (Iterator<Integer> each = left.iterator(); each.hasNext() && waiting < maxWaiting; ) {
                if (isDone.test(each.next(), event)) {
                    each.remove();
                } else {
                    waiting++;
                }
            }
        }
    }

    /** A former owner hands its replica off and drops it. */
    private boolean isDelivered(int partition, EventContext event) {
        return outboxes.computeIfAbsent(partition, first -> new OutboxWait(parts.outbox, parts.deliveries, partition))
                        .isOver()
                && !parts.hints.hasAny(partition)
                && (event.cluster().owns(parts.self, partition) || !parts.store.holds(partition));
    }

    private boolean isFenced(int partition, EventContext event) {
        return !purges()
                || !TombstonePurge.isLeader(
                        parts.self, partition, event.cluster().view().topology().settled())
                || fences.computeIfAbsent(partition, first -> new FenceWait(parts.purge, partition))
                        .isOver(event);
    }

    private boolean isCompared(int partition, EventContext event) {
        List<NodeId> owners = event.cluster().view().topology().settled().owners(partition);
        boolean isCompared = true;
        for (NodeId peer : owners.contains(parts.self) ? owners : List.<NodeId>of()) {
            // An exchange with a peer that is down would fail at once, and be requested again with each poll.
            isCompared &= peer.equals(parts.self)
                    || (event.cluster().view().isReadable(peer)
                            && parts.comparisons.catchUpWith(peer, partition, stepBeganNanos));
        }
        return isCompared;
    }

    private void scan(ErasureTask current, EventContext event) {
        left.removeIf(partition -> !parts.store.holds(partition));
        while (scans.size() < DiskReads.MAX_PAGES_OF_TASK && !left.isEmpty()) {
            scans.add(new RemainsScan(parts, left.removeFirst(), current, writes));
        }
        for (RemainsScan scan : List.copyOf(scans)) {
            scan.advance(event);
            if (scan.isOver()) {
                scans.remove(scan);
                List<Hold> earlier =
                        current.step().readsOnlyPages() ? remains.getOrDefault(scan.partition, List.of()) : List.of();
                remains.put(scan.partition, Hold.combine(Stream.concat(earlier.stream(), scan.remains().stream())));
                if (scan.hadWork()) {
                    toAudit.add(scan.partition);
                }
            }
        }
    }
}
