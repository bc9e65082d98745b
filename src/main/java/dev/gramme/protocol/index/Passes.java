package dev.gramme.protocol.index;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the {@linkplain Pass passes} of one data loop. Writes normally keep the entries up to date, but failures
 * may leave wrong ones. A partition needs a pass if an index is new or dropped, if a {@linkplain RoutineChecks routine
 * check} or a {@linkplain RequestedChecks requested one} is due, if an operator asks for a repair, or if its values
 * have arrived in a file transfer, which updates no index.
 *
 * <p>The scheduler checks one partition after the other, if this node is the first of its owners that is up. It does so
 * whenever {@linkplain IndexChanges indexes} or members change, and at least every hour.
 */
final class Passes {
    /** Entries may still arrive for an index that was just dropped. So the pauses between two checks begin short. */
    private static final int FIRST_PAUSE_MILLIS = 5_000;

    static final int MAX_PAUSE_MILLIS = 3_600_000;

    /** The time until the next check if a partition still lacked data or could not be read. */
    private static final int RETRY_MILLIS = 2_000;

    /**
     * A check looks at each index in each partition. If it is only to remove entries, it waits this long for each
     * index of the cluster, so that a series of changes of tables shares one check.
     */
    private static final int REMOVAL_DELAY_MILLIS = 50;

    /** Planning a partition lists its markers and buckets, which is charged like so many keys. */
    private static final int KEYS_PER_PLAN = 16;

    /** Looking at so many indexed buckets is charged like one more key. */
    private static final int BUCKETS_PER_KEY = 8;

    /** A pass mostly waits for other nodes, so several take turns. */
    private static final int MAX_AT_ONCE = 4;

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final int partitions;
    private final IndexStore store;
    private final DeliveryQueue queue;
    private final EntryRequests requests;
    private final RoutineChecks routine;
    private final RequestedChecks requested;
    private final EmptyPartitions empty = new EmptyPartitions();
    private final ArrayDeque<Pass> running = new ArrayDeque<>();
    private final PolledPage<PartitionContents> listing = new PolledPage<>(BackgroundWork.INDEXES);

    /** By partition, the buckets whose indexes an operator wants checked. */
    private final Map<Integer, Predicate<String>> repairs = new HashMap<>();

    /** The partitions that need a pass by this node, even if it is not their first owner. */
    private final BitSet receivedAsFile = new BitSet();

    private Catalogue catalogue = Catalogue.EMPTY;

    /** The indexed buckets of {@link #catalogue}; null until they are needed. */
    private @Nullable List<BucketProperties> indexed;

    /** When to check for entries to remove; null if no change calls for that. */
    private @Nullable Long removalNanos;

    private @Nullable PassMarkers markers;
    private long pagesOfEnded;
    private long nextCheckNanos = Long.MIN_VALUE;
    private int pauseMillis = FIRST_PAUSE_MILLIS;

    /** The next partition to check; beyond the last one between two checks. */
    private int next = Integer.MAX_VALUE;

    /**
     * @param partitions the number of partitions in the ring
     */
    Passes(
            NodeId self,
            LoopPartitions loopPartitions,
            int partitions,
            IndexStore store,
            DeliveryQueue queue,
            EntryRequests requests) {
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.partitions = partitions;
        this.store = store;
        this.queue = queue;
        this.requests = requests;
        this.routine = new RoutineChecks(self, loopPartitions);
        this.requested = new RequestedChecks(self, store);
    }

    void checkAgain() {
        pauseMillis = FIRST_PAUSE_MILLIS;
        nextCheckNanos = Long.MIN_VALUE;
        removalNanos = null;
    }

    /** Ends the delay of a check for entries to remove. Returns whether a check was asked for, and has not begun. */
    boolean hurryRemovals() {
        if (removalNanos != null) {
            checkAgain();
        }
        return nextCheckNanos == Long.MIN_VALUE;
    }

    /** @param bucket null for all */
    void repair(@Nullable String bucket) {
        for (int partition : loopPartitions.among(partitions)) {
            repairs.merge(partition, name -> bucket == null || bucket.equals(name), Predicate::or);
        }
        checkAgain();
    }

    void receivedAsFile(int partition) {
        receivedAsFile.set(partition);
    }

    PassProgress progress() {
        return new PassProgress(
                running.size(),
                pagesOfEnded + running.stream().mapToLong(Pass::pagesDone).sum());
    }

    boolean isBusy() {
        return next < partitions || !running.isEmpty();
    }

    /** Whether a requested check of the partition is up to this node, and has not ended. It may not have begun. */
    boolean owesCheck(int partition, ClusterState cluster) {
        if (!self.equals(cluster.view().firstWritableOwner(partition))) {
            return false;
        }
        try {
            return cluster.buckets().list(Catalogue.Kind.INDEXED).stream()
                    .anyMatch(bucket -> bucket.indexes().maintained().stream()
                            .anyMatch(index -> lacksCheck(bucket, index, partition, cluster.view())));
        } catch (UnreadableException alreadyReported) {
            return true;
        }
    }

    private boolean lacksCheck(BucketProperties bucket, Index index, int partition, ClusterView view) {
        long wantedLevel = RequestedChecks.wantedLevel(bucket, index, partition, view);
        Key marker = markers().of(Entries.bucketOf(bucket.bucket(), index), partition);
        if (wantedLevel == 0) {
            return false;
        }
        return wantedLevel
                > MarkerValue.of(EntryState.of(store.read(partition, marker))).level();
    }

    void tick(BackgroundBudget budget, EventContext event) {
        followCatalogue(event);
        // A partition that has arrived as a file can be scanned only once it is complete, and no event reports that
        // here. So keep looking.
        if (!receivedAsFile.isEmpty()) {
            checkAgainSoon(event);
        }
        if (!isBusy() && event.nanos() >= nextCheckNanos) {
            nextCheckNanos = event.nanosIn(pauseMillis);
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 4 * pauseMillis);
            next = loopPartitions.first();
        }
        for (int left = running.size(); left > 0; left--) {
            Pass pass = running.remove();
            if (advance(pass, budget, event)) {
                running.add(pass);
            } else {
                pagesOfEnded += pass.pagesDone();
            }
        }
        if (next < partitions) {
            continueCheck(budget, event);
        }
    }

    private void followCatalogue(EventContext event) {
        if (event.cluster().buckets() != catalogue) {
            IndexChanges.Need need =
                    IndexChanges.between(catalogue, event.cluster().buckets());
            catalogue = event.cluster().buckets();
            indexed = null;
            if (need == IndexChanges.Need.PASS) {
                checkAgain();
            } else if (need == IndexChanges.Need.REMOVAL && removalNanos == null) {
                int indexes = indexed().stream()
                        .mapToInt(bucket -> bucket.indexes().all().size())
                        .sum();
                removalNanos = event.nanosIn(REMOVAL_DELAY_MILLIS * indexes);
            }
        }
        if (removalNanos != null && event.nanos() - removalNanos >= 0) {
            checkAgain();
        }
    }

    private List<BucketProperties> indexed() {
        List<BucketProperties> known = indexed == null ? catalogue.list(Catalogue.Kind.INDEXED) : indexed;
        indexed = known;
        return known;
    }

    private void continueCheck(BackgroundBudget budget, EventContext event) {
        while (next < partitions && !isInCharge(next, event.cluster().view())) {
            receivedAsFile.clear(next);
            repairs.remove(next);
            next = loopPartitions.after(next);
        }
        if (next < partitions && running.size() < MAX_AT_ONCE && budget.isOpen(event.nanos()) && plan(next, event)) {
            long keys = KEYS_PER_PLAN + indexed().size() / BUCKETS_PER_KEY;
            budget.used(keys * BackgroundBudget.KEY_COST_BYTES, event.nanos());
            next = loopPartitions.after(next);
        }
        if (next >= partitions) {
            empty.endCheck(markers())
                    .forEach((partition, steps) -> running.add(new Pass(partition, steps, store, queue, requests)));
        }
    }

    private boolean isInCharge(int partition, ClusterView view) {
        return self.equals(view.firstWritableOwner(partition))
                || (receivedAsFile.get(partition) && view.topology().owns(self, partition));
    }

    /** Returns whether the pass has more to do. One that can't scan now is dropped, and the next check plans again. */
    private boolean advance(Pass pass, BackgroundBudget budget, EventContext event) {
        try {
            if (canScan(pass.partition, event)) {
                pass.tick(budget, event);
                return !pass.isOver();
            }
        } catch (UnreadableException e) {
            checkAgainSoon(event);
        }
        return false;
    }

    /**
     * A pass over a partition that is incomplete or still arriving would miss values, and yet store a marker that says
     * that the index has them all.
     */
    private boolean canScan(int partition, EventContext event) {
        boolean canScan = event.cluster().view().topology().settled().owns(self, partition)
                && !store.isIncomplete(partition)
                && store.isWritable();
        if (!canScan) {
            checkAgainSoon(event);
        }
        return canScan;
    }

    private void checkAgainSoon(EventContext event) {
        pauseMillis = FIRST_PAUSE_MILLIS;
        nextCheckNanos = Math.min(nextCheckNanos, event.nanosIn(RETRY_MILLIS));
    }

    /** Starts a pass if the partition needs one. Returns false while the partition is still being read. */
    private boolean plan(int partition, EventContext event) {
        if (!canScan(partition, event)) {
            return true;
        }
        try {
            KeyRange allMarkers = markers().all(partition);
            long wallMillis = event.now().wallMillis();
            List<BucketProperties> buckets = indexed();
            PartitionContents stored = listing.poll(
                    partition, () -> PartitionContents.read(store, partition, allMarkers, buckets, wallMillis), event);
            if (stored == null) {
                return false;
            }
            List<Pass.Step> steps = new ArrayList<>();
            RoutineChecks.OfPartition checks = routine.of(partition, buckets, stored.sizes(), event);
            requested.observe(buckets, event.nanos());
            buckets.forEach(bucket -> addDue(bucket, partition, stored, checks, steps, event));
            addRemovals(stored, allMarkers, steps, event);
            reportUnknownIndexes(stored, event);
            repairs.remove(partition);
            receivedAsFile.clear(partition);
            if (!steps.isEmpty()) {
                running.add(new Pass(partition, steps, store, queue, requests));
            }
        } catch (UnreadableException e) {
            checkAgainSoon(event);
        }
        return true;
    }

    /**
     * Adds the steps for those indexes of the bucket that need a pass. One scan of the values adds the entries of all
     * of them. Then each index that was built before has its entries checked for stale ones, and each gets a new
     * marker.
     */
    private void addDue(
            BucketProperties bucket,
            int partition,
            PartitionContents stored,
            RoutineChecks.OfPartition checks,
            List<Pass.Step> steps,
            EventContext event) {
        boolean isAsked = receivedAsFile.get(partition)
                || repairs.getOrDefault(partition, name -> false).test(bucket.bucket());
        List<Index> due = new ArrayList<>();
        List<Pass.Step> afterwards = new ArrayList<>();
        for (Index index : bucket.indexes().maintained()) {
            String hidden = Entries.bucketOf(bucket.bucket(), index);
            EntryState passed = EntryState.of(
                    stored.marked().contains(hidden)
                            ? store.read(partition, markers().of(hidden, partition))
                            : VersionSet.EMPTY);
            MarkerValue marker = MarkerValue.of(passed);
            empty.markerFound(hidden, marker);
            // An index that was created together with its empty table has no marker, but needs no pass to build it.
            boolean isBuilt = passed.isPresent() || index.isBuilt() || empty.isCovered(hidden, partition);
            long ageMillis =
                    event.now().wallMillis() - HybridLogicalClock.millis(Math.max(passed.time(), index.createdTime()));
            long wantedLevel = RequestedChecks.wantedLevel(
                    bucket, index, partition, event.cluster().view());
            boolean isRequested = wantedLevel > marker.level() && isCaughtUp(partition, event);
            boolean needsOnlyBuild = !isBuilt && !isRequested && !isAsked;
            // A routine check of a partition without values and entries would only write its marker.
            boolean hasKeys = stored.sizes().containsKey(bucket.bucket())
                    || stored.sizes().containsKey(hidden);
            if (needsOnlyBuild && stored.withoutValues().contains(hidden) && mayShareMarkers(bucket, event)) {
                empty.add(hidden, partition);
            } else if (isRequested || isAsked || !isBuilt || (hasKeys && checks.begins(bucket, index, ageMillis))) {
                due.add(index);
                // The first pass of a new index has no old entries to question, unless a requested check suspects some.
                if (isBuilt || isRequested) {
                    afterwards.add(new Pass.Doubts(entriesOf(hidden)));
                }
                MarkerValue renewed = new MarkerValue(isRequested ? wantedLevel : marker.level(), marker.covered());
                afterwards.add(new Pass.Marker(markers().of(hidden, partition), renewed, /* passed= */ 1));
            }
        }
        if (!due.isEmpty()) {
            steps.add(new Pass.Values(KeyRange.all(bucket.bucket()).in(bucket), due));
            steps.addAll(afterwards);
        }
    }

    /** 0.9 expects a marker in each partition. So does a {@link RebuildWatch}, which reads only some of them. */
    private static boolean mayShareMarkers(BucketProperties bucket, EventContext event) {
        return event.cluster().view().version().hasRisen() && !bucket.hasIndexToRebuild();
    }

    private boolean isCaughtUp(int partition, EventContext event) {
        boolean isCaughtUp = requested.catchUp(partition, event.cluster().view());
        if (!isCaughtUp) {
            checkAgainSoon(event);
        }
        return isCaughtUp;
    }

    private static void addRemovals(
            PartitionContents stored, KeyRange allMarkers, List<Pass.Step> steps, EventContext event) {
        if (stored.marked().stream().anyMatch(hidden -> Entries.isDropped(hidden, event.cluster()))) {
            steps.add(new Pass.Removal(allMarkers));
        }
        for (String hidden : stored.sizes().keySet()) {
            if (Entries.isHidden(hidden) && Entries.isDropped(hidden, event.cluster())) {
                steps.add(new Pass.Removal(entriesOf(hidden)));
            }
        }
    }

    /** The control plane may settle that these are dropped. If it can't yet, the next check reports them again. */
    private static void reportUnknownIndexes(PartitionContents stored, EventContext event) {
        Stream.concat(stored.marked().stream(), stored.sizes().keySet().stream())
                .filter(hidden -> Entries.mayBeDropped(hidden, event.cluster()))
                .distinct()
                .forEach(hidden -> event.out()
                        .unknownIndexFound(
                                Objects.requireNonNull(Entries.indexedBucketOf(hidden)),
                                Entries.createdTimeOf(hidden)));
    }

    private static KeyRange entriesOf(String hidden) {
        return new KeyRange(
                hidden, Bytes.EMPTY, FullName.FIRST, /* to= */ null, /* hasRecords= */ true, /* backwards= */ false);
    }

    private PassMarkers markers() {
        PassMarkers known = markers == null ? new PassMarkers(partitions) : markers;
        markers = known;
        return known;
    }
}
