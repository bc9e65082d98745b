package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.TimeOrder;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.index.IndexCursor;
import dev.gramme.protocol.index.IndexQuery;
import dev.gramme.protocol.index.PassMarkers;
import dev.gramme.sim.clients.IndexedBucket;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.SimStore;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Rollbacks;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each index of a healed cluster is built, and lists exactly the values that have its fields, in their
 * order, at every owner. Nothing may be left of a dropped index. The nodes must achieve that without an operator,
 * except for the values that an unnoticed rollback or a restore of all disks has touched.
 */
public final class IndexesEqualTheirValues {
    private static final long LIMIT_NANOS = 60 * Timeline.SECOND;

    private record Found(int due, FullName name) {}

    /** @param isUndone whether all the values whose entries are wrong are {@linkplain #isUndone undone} */
    private record WrongEntries(String description, boolean isUndone) {}

    private final SimCluster cluster;
    private final List<IndexedBucket> buckets;
    private final List<WrongEntries> wrongEntries = new ArrayList<>();
    private SortedMap<Key, VersionSet> states = new TreeMap<>();
    private long wallMillis;

    public IndexesEqualTheirValues(SimCluster cluster, List<IndexedBucket> buckets) {
        this.cluster = cluster;
        this.buckets = buckets;
    }

    public List<String> await() {
        if (buckets.isEmpty()) {
            return List.of();
        }
        long deadlineNanos = cluster.timeline().nowNanos() + LIMIT_NANOS;
        List<String> remaining =
                await(deadlineNanos, () -> wrongEntries.stream().allMatch(WrongEntries::isUndone));
        if (!wrongEntries.isEmpty() && wrongEntries.stream().allMatch(WrongEntries::isUndone)) {
            // No node knows that a check is due, so the manual tells the operator to start one.
            wrongEntries.forEach(wrong -> cluster.history().tally().excused(getClass(), Excuse.COPIES_LOST));
            cluster.serving().forEach(process -> process.postToDataPlanes(new DataEvent.RepairNow(null)));
            remaining = await(cluster.timeline().nowNanos() + LIMIT_NANOS, wrongEntries::isEmpty);
        }
        return Stream.concat(remaining.stream(), wrongEntries.stream().map(WrongEntries::description))
                .toList();
    }

    private List<String> await(long deadlineNanos, BooleanSupplier areEntriesDone) {
        Timeline timeline = cluster.timeline();
        List<String> remaining = remaining();
        while (!(remaining.isEmpty() && areEntriesDone.getAsBoolean()) && timeline.nowNanos() < deadlineNanos) {
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND / 2);
            remaining = remaining();
        }
        return remaining;
    }

    /**
     * Whether a rollback that the nodes can't make up for has undone a change of this value, or of one of its entries.
     * Either no node has noticed it, or all disks were restored. In the second case, the late duplicate of an undone
     * update may arrive after the nodes' own checks, and no owner has a later state of the entry that would beat it.
     */
    private boolean isUndone(Key value, String hidden) {
        Predicate<Holdings> touched = Holdings.withAnyKey(key -> key.equals(value)
                || (key.bucket().equals(hidden)
                        && Entries.valueOf(key, cluster.partitions()).equals(value)));
        return rollbacks().isUnnoticed(touched) || rollbacks().isOfAllDisks(touched);
    }

    private Rollbacks rollbacks() {
        return cluster.history().losses().rollbacks();
    }

    /** Finds the {@link #wrongEntries}, and returns what else is amiss. */
    private List<String> remaining() {
        wrongEntries.clear();
        states = statesOfFirstOwners();
        wallMillis = latestMillis();
        List<String> remaining = new ArrayList<>();
        List<SimNode> members = cluster.rings().settled().memberIds().stream()
                .map(cluster::node)
                .toList();
        Set<String> known = new TreeSet<>();
        for (BucketProperties bucket : members.getFirst().buckets().values()) {
            bucket.indexes().maintained().forEach(index -> known.add(Entries.bucketOf(bucket.bucket(), index)));
        }
        for (IndexedBucket bucket : buckets) {
            BucketProperties properties = members.getFirst().buckets().get(bucket.name);
            if (!members.stream()
                    .allMatch(node -> bucket.isSetAt(node)
                            && node.buckets().get(bucket.name).equals(properties))) {
                return List.of("the members do not agree on " + bucket.name);
            }
            for (Index index : properties.indexes().all()) {
                checkRebuilt(index, remaining);
                checkBuilt(Entries.bucketOf(bucket.name, index), remaining);
                IndexedBucket.CITIES.forEach(city -> compare(properties, index, city));
                if (index.isOverArray()) {
                    checkNoneIsLeftOver(properties, index);
                }
            }
        }
        for (SimNode member : members) {
            if (member.disk().visible().pendingUpdateCount() > 0) {
                remaining.add(member.id() + " still has "
                        + member.disk().visible().pendingUpdateCount() + " pending updates");
            }
        }
        states.forEach((key, state) -> {
            boolean isKnown = Stream.of(key.bucket(), key.sort().text())
                    .anyMatch(hidden -> known.contains(hidden) || TableBuckets.isOfIndex(hidden));
            if (Entries.isHidden(key.bucket())
                    && !Bucket.isStrong(key)
                    && !isKnown
                    && !state.unexpired(wallMillis).values().isEmpty()) {
                remaining.add(key + " is left of a dropped index");
            }
        });
        return remaining;
    }

    /** The old entries may stay while a node is down, because it may still query them. */
    private void checkRebuilt(Index index, List<String> remaining) {
        boolean hasRisen = cluster.serving().stream()
                .anyMatch(process -> process.status().version().version().hasRisen());
        TimeOrder wanted = index.isOrdered() && hasRisen ? TimeOrder.INSTANTS : TimeOrder.TEXT;
        boolean mayWait = index.timeOrder() == TimeOrder.REBUILT
                && !cluster.nodes().stream().allMatch(SimNode::isUp);
        if (index.timeOrder() != wanted && !mayWait) {
            remaining.add(index + " should have the order " + wanted);
        }
    }

    private void checkBuilt(String hidden, List<String> remaining) {
        PassMarkers markers = new PassMarkers(cluster.partitions());
        BitSet built = new BitSet();
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            built.or(PassMarkers.builtBy(partition, cluster.mergedState(markers.of(hidden, partition))));
            if (!built.get(partition)) {
                remaining.add(hidden + " is not built in partition " + partition);
            }
        }
    }

    private void compare(BucketProperties bucket, Index index, String city) {
        List<FullName> expected = expected(bucket, index, city);
        cluster.history().tally().judged(getClass(), expected.size());
        IndexQuery query = new IndexQuery(bucket.bucket(), index, Bytes.utf8(city), null, null, null, false);
        for (int replica = 0; replica < cluster.rings().settled().owners(0).size(); replica++) {
            List<FullName> listed = listed(bucket, query, replica);
            if (!listed.equals(expected)) {
                String hidden = Entries.bucketOf(bucket.bucket(), index);
                Set<FullName> undone = Stream.concat(listed.stream(), expected.stream())
                        .distinct()
                        .filter(name -> isUndone(Key.of(bucket.bucket(), name, cluster.partitions()), hidden))
                        .collect(Collectors.toSet());
                wrongEntries.add(new WrongEntries(
                        hidden + " lists " + listed + " for " + city + " at owner " + replica + ", not " + expected,
                        without(listed, undone).equals(without(expected, undone))));
            }
        }
    }

    private static List<FullName> without(List<FullName> names, Set<FullName> omitted) {
        return names.stream().filter(name -> !omitted.contains(name)).toList();
    }

    /** Answers a query from the entries that one owner of each partition has. */
    private List<FullName> listed(BucketProperties bucket, IndexQuery query, int replica) {
        List<FullName> listed = new ArrayList<>();
        for (IndexCursor cursor = new IndexCursor(query, null); !cursor.isAtEnd(); ) {
            KeyRange range = cursor.wanted();
            if (range != null) {
                int partition = range.firstPartition(cluster.partitions());
                NodeId owner = cluster.rings().settled().owners(partition).get(replica);
                KeyPage page = new SimStore(cluster.node(owner)).list(partition, range, 1_000, false, wallMillis);
                cursor.listed(page.keys().stream().map(KeyPage.ListedKey::name).toList(), page.last());
            } else if (cursor.next() instanceof FullName entry) {
                Key key = Key.of(bucket.bucket(), query.valueOf(entry), cluster.partitions());
                GetOutcome.Read read = new GetOutcome.Read(resolved(bucket, key), wallMillis, null, 1);
                if (!query.mustRead(entry) || query.isStillTrue(entry, key, read, cluster.partitions())) {
                    listed.add(key.fullName());
                }
            }
        }
        return listed;
    }

    private VersionSet resolved(BucketProperties bucket, Key key) {
        return DocumentState.resolve(states.getOrDefault(key, VersionSet.EMPTY), bucket.policy(), wallMillis);
    }

    /** A query would hide some of these, because it reads their values. */
    private void checkNoneIsLeftOver(BucketProperties bucket, Index index) {
        String hidden = Entries.bucketOf(bucket.bucket(), index);
        states.forEach((entry, state) -> {
            if (entry.bucket().equals(hidden)
                    && !state.unexpired(wallMillis).values().isEmpty()) {
                Key key = Entries.valueOf(entry, cluster.partitions());
                List<VersionSet> forms =
                        DocumentState.formsOverTime(states.getOrDefault(key, VersionSet.EMPTY), bucket.policy());
                if (!Entries.ofForms(key, forms, List.of(index), cluster.partitions())
                        .containsKey(entry)) {
                    wrongEntries.add(new WrongEntries(entry + " is left of an earlier value", isUndone(key, hidden)));
                }
            }
        });
    }

    private List<FullName> expected(BucketProperties bucket, Index index, String city) {
        SortedSet<Found> found =
                new TreeSet<>(Comparator.comparingInt(Found::due).thenComparing(Found::name));
        states.forEach((key, state) -> {
            if (key.bucket().equals(bucket.bucket())) {
                for (Version value : DocumentState.resolve(state, bucket.policy(), wallMillis)
                        .unexpired(wallMillis)
                        .values()) {
                    String text = value.content().value().text();
                    JsonObject order = new JsonObject(text.startsWith("{") ? text : "{}");
                    Integer due = index.isOrdered() ? placeOf(order.getValue("due"), index) : Integer.valueOf(0);
                    boolean hasCity = index.isOverArray()
                            ? order.getJsonArray("route", new JsonArray()).contains(city)
                            : city.equals(order.getJsonObject("address", new JsonObject())
                                    .getString("city"));
                    if (due != null && hasCity) {
                        found.add(new Found(due, key.fullName()));
                    }
                }
            }
        });
        Stream<FullName> names = found.stream().map(Found::name);
        return (index.isOverArray() ? names.distinct() : names).toList();
    }

    /** As texts, the three times are in the opposite order. */
    private static @Nullable Integer placeOf(@Nullable Object due, Index index) {
        if (due == null) {
            return null;
        }
        int place = IndexedBucket.DUE_VALUES.indexOf(due);
        return place < IndexedBucket.NUMBERS || index.sortsInstants()
                ? place
                : 2 * IndexedBucket.DUE_VALUES.size() - place;
    }

    /** The cluster has converged, so the other owners have the same values. */
    private SortedMap<Key, VersionSet> statesOfFirstOwners() {
        SortedMap<Key, VersionSet> states = new TreeMap<>();
        for (int partition = 0; partition < cluster.partitions(); partition++) {
            states.putAll(
                    cluster.node(cluster.rings().settled().owners(partition).getFirst())
                            .disk()
                            .visible()
                            .partition(partition));
        }
        return states;
    }

    /** A value that has expired at any node may be missing, even if the time has gone back since. */
    private long latestMillis() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.now().wallMillis())
                .reduce(cluster.times().reachedMillis(), Math::max);
    }
}
