package dev.gramme.protocol.controlplane;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.bucket.TimeOrder;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.CatalogueReplica;
import dev.gramme.protocol.controlplane.ControlEffect.BucketSet.Result;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import dev.gramme.protocol.drop.DroppedBuckets;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * This node's copy of the catalogue. Any node may change a property, and the change with the later time wins. This
 * class validates and applies the changes that clients ask for, merges those that other members send
 * ({@link MetadataSync}), and publishes each new catalogue to the data planes with an
 * {@link ControlEffect.PublishBuckets}.
 */
final class BucketRegistry {
    private static final long EXPIRY_CHECK_NANOS = 60_000_000_000L;
    private static final long TICKS_PER_MILLI = HybridLogicalClock.firstOf(1);

    /** Bounds the size of one push. The other members get the rest when they compare catalogues. */
    private static final int MAX_PUSHED = 64;

    private final IntSupplier replicas;
    private final Supplier<ClusterVersion> version;
    private final HybridLogicalClock clock = new HybridLogicalClock();
    private final CatalogueReplica table = new CatalogueReplica();
    private final BucketAcknowledgements acknowledgements = new BucketAcknowledgements();

    /** The changes that other members are yet to be told of. */
    private final List<BucketProperties> changes = new ArrayList<>();

    private final IndexRebuilds rebuilds = new IndexRebuilds();
    private final DropPhases drops = new DropPhases(acknowledgements);

    /** The deleted tables that have received items during their emptying, which may have passed them already. */
    private final Set<String> refilledTables = new TreeSet<>();

    private long expiryCheckNanos;

    /** The version of the catalogue in which drops were last forgotten. */
    private long forgettingVersion;

    /** @param replicas returns the present N */
    BucketRegistry(
            IntSupplier replicas, Supplier<ClusterVersion> version, SortedMap<String, BucketProperties> persisted) {
        this.replicas = replicas;
        this.version = version;
        table.merge(persisted.values());
    }

    CatalogueReplica table() {
        return table;
    }

    long hash() {
        return table.hash();
    }

    BucketAcknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** Returns the changes since the last call. */
    Message.CataloguePage takeChanges() {
        Message.CataloguePage taken = new Message.CataloguePage(List.copyOf(changes));
        changes.clear();
        return taken;
    }

    void start(Now now, List<ControlEffect> effects) {
        expiryCheckNanos = now.nanos();
        observe(table.catalogue().values(), now);
        if (!table.catalogue().isEmpty()) {
            effects.add(new ControlEffect.PublishBuckets(/* version= */ 0, table.catalogue(), List.of()));
        }
    }

    /** Sets properties unless they are invalid. An {@link ControlEffect.BucketSet} answers the client either way. */
    void set(ControlEvent.SetBucket set, Now now, List<ControlEffect> effects) {
        ControlEffect.BucketSet answer = prepare(set, /* after= */ 0, now);
        if (answer.isAccepted() && acknowledgements.isDiskRefusing()) {
            String why = "this node's disk has no room for the properties of buckets";
            answer = new ControlEffect.BucketSet(set.request(), set.properties(), Result.DISK_FULL, why);
        }
        apply(answer, effects);
    }

    private void apply(ControlEffect.BucketSet answer, List<ControlEffect> effects) {
        if (answer.isAccepted()) {
            changes.addAll(publish(List.of(answer.properties()), effects));
            acknowledgements.acknowledge(answer, effects);
        } else {
            effects.add(answer);
        }
    }

    /** Begins to drop a bucket, unless that is in progress. A full disk is no obstacle, because a drop makes room. */
    void drop(ControlEvent.DropBucket drop, Now now, List<ControlEffect> effects) {
        BucketProperties present = present(drop.bucket());
        BucketProperties next =
                present.isBeingDropped() ? present : BucketDrop.begin(present, clock.tick(now.wallMillis()));
        Optional<Rejection> rejection = DroppedBuckets.rejectionOfName(drop.bucket())
                .or(() -> CatalogueReplica.rejection(next, Set.of(), replicas.getAsInt()))
                .or(() -> table.rejectionOfSize(next, CatalogueReplica.Size.MAX));
        if (rejection.isPresent()) {
            effects.add(new ControlEffect.BucketSet(
                    drop.request(), present, Result.INVALID, rejection.get().reason()));
        } else if (!version.get().hasRisen()) {
            String why = "buckets can be dropped once all members run 1.0 and the cluster version has risen";
            effects.add(new ControlEffect.BucketSet(drop.request(), present, Result.NOT_READY, why));
        } else if (!now.isConfirmed()) {
            // Restores compare the time of a drop with that of their backup.
            effects.add(new ControlEffect.BucketSet(drop.request(), present, Result.NOT_READY, Now.NOT_CONFIRMED));
        } else {
            apply(new ControlEffect.BucketSet(drop.request(), next), effects);
        }
    }

    /**
     * This node has given up its ring to enter another cluster. Its drops would replace that cluster's buckets of the
     * same names, and remove their data, so it forgets these buckets.
     */
    void forgetDrops(List<ControlEffect> effects) {
        List<BucketProperties> forgotten = table.forgetDropped();
        if (!forgotten.isEmpty()) {
            effects.add(new ControlEffect.PublishBuckets(acknowledgements.nextVersion(), table.catalogue(), forgotten));
            forgettingVersion = acknowledgements.version();
        }
    }

    /** Whether a restart would bring back drops that {@link #forgetDrops} has removed. */
    boolean isForgettingDrops() {
        return !acknowledgements.hasSaved(forgettingVersion);
    }

    /** Takes the drops to their next phases ({@link DropPhases#advance}). Returns whether any was in progress. */
    boolean advanceDrops(
            NodeId self, Topology topology, KeyAgreement.Pings pings, long nowNanos, List<ControlEffect> effects) {
        if (!table.catalogue().hasAny(Catalogue.Kind.BEING_DROPPED)) {
            return false;
        }
        publishWithFewPushes(drops.advance(table.catalogue(), self, topology, pings, nowNanos), effects);
        return true;
    }

    void fenced(ControlEvent.DropFenced fenced, List<ControlEffect> effects) {
        BucketProperties present = present(fenced.bucket());
        if (present.drop() instanceof BucketDrop drop && drop.time() == fenced.time()) {
            changes.addAll(publish(List.of(drop.withFenced(fenced.partitions()).in(present)), effects));
        }
    }

    /** Has the bucket of a deleted table emptied once more, after the emptying that may be in progress. */
    void emptyAgain(String bucket, List<ControlEffect> effects) {
        BucketProperties present = present(bucket);
        if (TableDefinition.DELETED_WITH_ITEMS.equals(present.table())) {
            refilledTables.add(bucket);
        } else if (present.isRetired()) {
            changes.addAll(publish(List.of(present.retired().at(present.time() + 1)), effects));
        }
    }

    private BucketProperties present(String bucket) {
        return table.catalogue().getOrDefault(bucket, BucketProperties.defaults(bucket, replicas.getAsInt()));
    }

    /**
     * Answers as {@link #set} does, but changes nothing. A change of a DynamoDB table is checked this way before the
     * nodes agree on it by compare-and-set, and is only then merged into the catalogue.
     */
    ControlEffect.BucketSet draft(ControlEvent.DraftBucket draft, Now now) {
        BucketProperties asked = draft.properties();
        return prepare(new ControlEvent.SetBucket(draft.request(), asked), asked.time(), now);
    }

    /**
     * Validates a change and computes the resulting properties, without storing them. The answer has these, or else the
     * requested ones and the first rejection.
     *
     * @param after the change gets a later time than this; 0 if there is no such bound
     */
    private ControlEffect.BucketSet prepare(ControlEvent.SetBucket set, long after, Now now) {
        BucketProperties asked = set.properties();
        BucketProperties present = present(asked.bucket());
        if (present.isBeingDropped()) {
            return new ControlEffect.BucketSet(
                    set.request(), asked, Result.BEING_DROPPED, DroppedBuckets.refusal(asked.bucket()));
        }
        // By this node's clock an ended stream has expired, but no other member has confirmed that clock. All nodes
        // forget the ended streams that have expired by the time of a change, so a clock that is far ahead would drop a
        // stream that clients may still read. Refuse the change until the time is confirmed.
        if (!now.isConfirmed()
                && present.endedStreams().stream()
                        .anyMatch(ended -> HybridLogicalClock.millis(ended.expiryTime()) <= now.wallMillis())) {
            return new ControlEffect.BucketSet(set.request(), asked, Result.NOT_READY, Now.NOT_CONFIRMED);
        }
        // The later time wins a merge, so the change must be later than the present properties, even if their time came
        // from a clock that is far ahead. Adding 2 leaves one time in between, which TableAgreement.emptied uses.
        long time = Math.max(clock.tick(now.wallMillis()), Math.max(after, present.time()) + 2);
        // A time that is ahead of the wall clock follows from the saved catalogue alone. If a crash loses a new index,
        // its repetition would get the same time, and so inherit outdated entries and the markers that declare them
        // complete. An offset from the wall clock tells the two apart.
        if (!asked.indexes().isEmpty() && HybridLogicalClock.millis(time) > now.wallMillis()) {
            time += Math.floorMod(now.wallMillis(), TICKS_PER_MILLI);
        }
        boolean changesPolicy = set.named().contains(BucketProperty.POLICY) && asked.policy() != present.policy();
        // Under another conflict policy, readers see other values in the same states, so the existing index entries may
        // be wrong. Treat all indexes as new, so that they are built again.
        Indexes indexes = asked.indexes().after(changesPolicy ? Indexes.NONE : present.indexes(), time);
        BucketProperties merged = merged(present, asked.with(indexes).at(time), set.named());
        BucketProperties next = version.get().hasRisen() ? IndexRebuilds.withNewIndexes(merged, time) : merged;

        Optional<Rejection> rejection = CatalogueReplica.rejection(asked, set.named(), replicas.getAsInt())
                .or(() -> table.rejectionOfSize(next, CatalogueReplica.Size.MAX));
        if (rejection.isEmpty() && changesPolicy && present.policy() == ConflictPolicy.STRONG) {
            rejection = Rejection.of("the bucket " + asked.bucket() + " is strong, and stays so: use another bucket");
        }
        return rejection.isEmpty()
                ? new ControlEffect.BucketSet(set.request(), keepingEndedStream(present, next))
                : new ControlEffect.BucketSet(
                        set.request(), asked, Result.INVALID, rejection.get().reason());
    }

    /** If the change ends the bucket's stream, records it as an ended stream, which can be read until it expires. */
    private static BucketProperties keepingEndedStream(BucketProperties present, BucketProperties next) {
        if (next.stream() != null || !(present.stream() instanceof ChangeStream ended)) {
            return next;
        }
        Table table = present.table() == null
                ? null
                : Table.parse(present.bucket(), present.table().text());
        return next.with(new EndedStream(ended, next.time(), table == null ? "" : table.definitionForStream()));
    }

    /** Looks after refilled tables, and forgets the streams that ended a day ago, as all nodes do alike. */
    void tick(Now now, List<ControlEffect> effects) {
        List<String> refilled = List.copyOf(refilledTables);
        refilledTables.clear();
        refilled.forEach(bucket -> emptyAgain(bucket, effects));

        if (now.nanos() - expiryCheckNanos < 0) {
            return;
        }
        expiryCheckNanos = now.nanos() + EXPIRY_CHECK_NANOS;
        List<BucketProperties> pruned = new ArrayList<>();
        for (BucketProperties bucket : table.catalogue().list(Catalogue.Kind.WITH_ENDED_STREAMS)) {
            for (EndedStream ended : bucket.endedStreams()) {
                if (HybridLogicalClock.millis(ended.expiryTime()) < now.confirmedMillis()) {
                    pruned.add(bucket.without(ended));
                }
            }
        }
        publish(pruned, effects);
    }

    /**
     * Applies the properties that the request names, and keeps the others. An unchanged change stream is not set again:
     * that could override its concurrent end at another node, and leave a gap in it.
     */
    private BucketProperties merged(BucketProperties present, BucketProperties asked, Set<BucketProperty<?>> named) {
        ChangeStream stream = asked.stream();
        Set<BucketProperty<?>> changed = BucketProperty.timed();
        changed.retainAll(named);
        if (stream != null && stream.isLike(present.stream())) {
            changed.remove(BucketProperty.CHANGES);
        }
        BucketProperties change = asked.withStream(stream == null ? null : stream.begunAt(asked.time()))
                .only(changed, replicas.getAsInt());
        // Without the bucket's last drop, the change would count as one from before it, and lose.
        if (present.drop() instanceof BucketDrop drop) {
            change = drop.in(change);
        }
        // A change that names no policy has the default one. The merge would take its indexes for those of a bucket
        // with another policy, and build all of them again.
        return present.merge(
                changed.contains(BucketProperty.POLICY)
                        ? change
                        : change.toBuilder().policy(present.policy()).build());
    }

    /** Notes that an index is built. That changes no property, so it overrides no change at another node. */
    void built(ControlEvent.IndexBuilt built, List<ControlEffect> effects) {
        BucketProperties present = table.catalogue().get(built.bucket());
        if (present != null) {
            Indexes known =
                    present.indexes().knowing(Indexes.of(List.of(built.index().built())));
            if (!known.equals(present.indexes())) {
                changes.addAll(publish(List.of(present.with(known)), effects));
            }
        }
    }

    /** Begins and ends the rebuilds of indexes: see {@link IndexRebuilds#tick}. */
    void advanceRebuilds(BooleanSupplier isKnownToAll, Now now, List<ControlEffect> effects) {
        if (version.get().hasRisen()) {
            publishWithFewPushes(rebuilds.tick(table.catalogue(), isKnownToAll, now.nanos()), effects);
        }
    }

    /** Switches the queries of an index to its new entries, once all partitions have them. */
    void rebuilt(ControlEvent.IndexRebuilt report, List<ControlEffect> effects) {
        if (rebuilds.isComplete(report)) {
            built(new ControlEvent.IndexBuilt(report.bucket(), report.index().with(TimeOrder.REBUILT)), effects);
        }
    }

    /**
     * Settles that the bucket has no other indexes than its present ones. All members must have had this catalogue. A
     * table is left alone, because a change that its strong key holds may not have reached any catalogue yet.
     *
     * <p>An index that is newer than the bucket's properties may have been added since the members had them. So the
     * bucket only advances to its time. If all members come to have that catalogue too, none of them knows the index,
     * and a later report settles it.
     */
    void confirmIndexes(ControlEvent.UnknownIndexFound found, List<ControlEffect> effects) {
        BucketProperties present = table.catalogue().get(found.bucket());
        if (present == null || present.table() != null) {
            return;
        }
        BucketProperties next = found.createdTime() <= present.time()
                ? present.withIndexesConfirmed()
                : present.advancedTo(found.createdTime());
        changes.addAll(publish(List.of(next), effects));
    }

    void requestIndexChecks(Now now, List<ControlEffect> effects) {
        long time = HybridLogicalClock.firstOf(now.wallMillis());
        List<BucketProperties> requests = table.catalogue().list(Catalogue.Kind.INDEXED).stream()
                .map(bucket -> IndexCheckRequest.addTo(bucket, time))
                .toList();
        publishWithFewPushes(requests, effects);
    }

    private void publishWithFewPushes(List<BucketProperties> buckets, List<ControlEffect> effects) {
        publish(buckets, effects).stream().limit(MAX_PUSHED).forEach(changes::add);
    }

    /** Merges properties that another node has sent or agreed to. Returns whether anything has changed. */
    boolean merge(Message.CataloguePage other, Now now, List<ControlEffect> effects) {
        List<BucketProperties> changed = publish(other.buckets(), effects);
        observe(changed, now);
        // A message with segments is part of a comparison of whole catalogues. The other members have most of that
        // already, so only the changes in other messages are passed on.
        if (other.segments().isEmpty()) {
            changes.addAll(changed);
        }
        return !changed.isEmpty();
    }

    /** Merges properties into the catalogue, and returns those that have changed. */
    private List<BucketProperties> publish(List<BucketProperties> buckets, List<ControlEffect> effects) {
        List<BucketProperties> changed = table.merge(buckets);
        if (!changed.isEmpty()) {
            effects.add(new ControlEffect.PublishBuckets(acknowledgements.nextVersion(), table.catalogue(), changed));
        }
        return changed;
    }

    private void observe(Collection<BucketProperties> buckets, Now now) {
        buckets.forEach(bucket -> clock.observe(bucket.time(), now.wallMillis()));
    }
}
