package dev.gramme.protocol.controlplane;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.PropertySlot;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Table;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.CatalogueReplica;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.compat.OlderCatalogue;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/**
 * This node's copy of the catalogue. Any node may change a property, and the change with the later time wins. This
 * class validates and applies the changes that clients ask for, merges those that other members send
 * ({@link MetadataSync}), and publishes each new catalogue to the data planes with an
 * {@link ControlEffect.PublishBuckets}.
 *
 * <p>During a rolling upgrade, a property is refused until all members run a version that supports it, and a node whose
 * version does not support a property in use is kept out.
 */
final class BucketRegistry {
    private static final long EXPIRY_CHECK_NANOS = 60_000_000_000L;
    private static final long TICKS_PER_MILLI = HybridLogicalClock.firstOf(1);

    /** Bounds the size of one push. The other members get the rest when they compare catalogues. */
    private static final int MAX_PUSHED_CHECKS = 64;

    private final IntSupplier replicas;
    private final HybridLogicalClock clock = new HybridLogicalClock();
    private final CatalogueReplica table = new CatalogueReplica();
    private final OlderCatalogue older = new OlderCatalogue(table);
    private final BucketAcknowledgements acknowledgements = new BucketAcknowledgements();

    /** The changes that other members are yet to be told of. */
    private final List<BucketProperties> changes = new ArrayList<>();

    private long expiryCheckNanos;

    /** @param replicas returns the present N */
    BucketRegistry(IntSupplier replicas, SortedMap<String, BucketProperties> persisted) {
        this.replicas = replicas;
        table.merge(persisted.values());
    }

    CatalogueReplica table() {
        return table;
    }

    long hash() {
        return table.hash();
    }

    OlderCatalogue older() {
        return older;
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

    /**
     * Sets properties unless they are invalid. An {@link ControlEffect.BucketSet} answers the client in either case.
     *
     * @param members all nodes that have been heard of since this node started
     * @param possiblyOlder the members of the ring that may lack a format. They need not be among {@code members}
     */
    void set(
            ControlEvent.SetBucket set,
            SortedMap<NodeId, MemberDescriptor> members,
            IntFunction<SortedSet<NodeId>> possiblyOlder,
            Now now,
            List<ControlEffect> effects) {
        ControlEffect.BucketSet answer = prepare(set, /* after= */ 0, members, possiblyOlder, now);
        if (answer.error().isEmpty()) {
            changes.addAll(publish(List.of(answer.properties()), effects));
            acknowledgements.acknowledge(answer, effects);
        } else {
            effects.add(answer);
        }
    }

    /**
     * Answers as {@link #set} does, but changes nothing. A change of a DynamoDB table is checked this way before the
     * nodes agree on it by compare-and-set, and is only then merged into the catalogue.
     */
    ControlEffect.BucketSet draft(
            ControlEvent.DraftBucket draft,
            SortedMap<NodeId, MemberDescriptor> members,
            IntFunction<SortedSet<NodeId>> possiblyOlder,
            Now now) {
        BucketProperties asked = draft.properties();
        return prepare(new ControlEvent.SetBucket(draft.request(), asked), asked.time(), members, possiblyOlder, now);
    }

    /**
     * Validates a change and computes the resulting properties, without storing them. The answer has these, or else the
     * requested ones and the first rejection.
     *
     * @param after the change gets a later time than this; 0 if there is no such bound
     */
    private ControlEffect.BucketSet prepare(
            ControlEvent.SetBucket set,
            long after,
            SortedMap<NodeId, MemberDescriptor> members,
            IntFunction<SortedSet<NodeId>> possiblyOlder,
            Now now) {
        BucketProperties asked = set.properties();
        BucketProperties present = table.catalogue()
                .getOrDefault(asked.bucket(), BucketProperties.defaults(asked.bucket(), replicas.getAsInt()));
        // By this node's clock an ended stream has expired, but no other member has confirmed that clock. All nodes
        // forget the ended streams that have expired by the time of a change, so a clock that is far ahead would drop a
        // stream that clients may still read. Refuse the change until the time is confirmed.
        if (!now.isConfirmed()
                && present.endedStreams().stream()
                        .anyMatch(ended -> HybridLogicalClock.millis(ended.expiryTime()) <= now.wallMillis())) {
            return new ControlEffect.BucketSet(set.request(), asked, Now.NOT_CONFIRMED);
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
        BucketProperties next = merged(present, asked.with(indexes).at(time), set.named());

        Optional<Rejection> rejection = CatalogueReplica.rejection(asked, set.named(), replicas.getAsInt());
        if (rejection.isEmpty()) {
            boolean isMixed = members.values().stream().anyMatch(OlderCatalogue::isUsedBy);
            rejection = table.rejectionOfSize(next, isMixed ? OlderCatalogue.MAX_SIZE : CatalogueReplica.Size.MAX);
        }
        if (rejection.isEmpty()) {
            // A member that can't decode these properties could not decode the message around them either.
            int format = Math.max(
                    MessageCodec.formatFor(next),
                    MessageCodec.formatOf(new Message.CataloguePage(List.of(next.at(time)))));
            rejection = MemberDescriptor.rejectionOf(newestProperty(next), format, members.values());
        }
        if (rejection.isEmpty() && changesPolicy && present.policy() == ConflictPolicy.STRONG) {
            rejection = Rejection.of("the bucket " + asked.bucket() + " is strong, and stays so: use another bucket");
        }
        if (rejection.isEmpty() && MessageCodec.formatFor(next) > MessageCodec.formatFor(present)) {
            rejection = rejectionOfUnknown(members, possiblyOlder, next);
        }
        // An older member could not decode an ended stream. The change is not refused for that: the stream then just
        // ends without staying readable.
        if (members.values().stream().allMatch(member -> member.wireFormat() >= Formats.ENDED_STREAMS)) {
            next = keepingEndedStream(present, next);
        }
        return new ControlEffect.BucketSet(
                set.request(), rejection.isEmpty() ? next : asked, Rejection.toText(rejection));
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

    /** Forgets the streams that ended a day ago. All nodes do so, with the same result. */
    void tick(Now now, List<ControlEffect> effects) {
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
        return present.merge(asked.withStream(stream == null ? null : stream.begunAt(asked.time()))
                .only(changed, replicas.getAsInt()));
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

    /**
     * Settles that the bucket has no other indexes than its present ones. All members must have had this catalogue. A
     * table is left alone, because a change that its strong key holds may not have reached any catalogue yet.
     *
     * <p>An index that is newer than the bucket's properties may have been added since the members had them. So the
     * bucket only advances to its time. If all members come to have that catalogue too, none of them knows the index,
     * and a later report settles it.
     */
    void confirmIndexes(
            ControlEvent.UnknownIndexFound found,
            SortedMap<NodeId, MemberDescriptor> members,
            List<ControlEffect> effects) {
        BucketProperties present = table.catalogue().get(found.bucket());
        if (present == null || present.table() != null) {
            return;
        }
        if (found.createdTime() <= present.time()) {
            changes.addAll(publish(List.of(present.withIndexesConfirmed()), effects));
        } else if (members.values().stream().noneMatch(OlderCatalogue::isUsedBy)) {
            // A member with one time for all properties would take this as a change of each of them.
            changes.addAll(publish(List.of(present.advancedTo(found.createdTime())), effects));
        }
    }

    void requestIndexChecks(Now now, List<ControlEffect> effects) {
        long time = HybridLogicalClock.firstOf(now.wallMillis());
        List<BucketProperties> requests = table.catalogue().list(Catalogue.Kind.INDEXED).stream()
                .map(bucket -> IndexCheckRequest.addTo(bucket, time))
                .toList();
        publish(requests, effects).stream().limit(MAX_PUSHED_CHECKS).forEach(changes::add);
    }

    /** Names the feature of the bucket that needs the newest version, for error messages. */
    private static String newestProperty(BucketProperties asked) {
        if (asked.quorum() == BucketQuorum.STRICT) {
            return "quorum strict";
        }
        if (!asked.tagged().isEmpty()) {
            return asked.newestTagged() instanceof PropertySlot.Tagged<?> newest
                    ? newest.name()
                    : "the properties of newer versions";
        }
        if (asked.indexes().isAnyComposite()) {
            return "index keys of several attributes";
        }
        if (asked.hasResetQuorum()) {
            return "resetting r or w to the default";
        }
        if (!asked.endedStreams().isEmpty()) {
            return "streams that can be read after their end";
        }
        if (asked.isLocal()) {
            return "quorum local";
        }
        if (asked.stream() != null) {
            return "streams of changes";
        }
        if (asked.indexes().isAnyOverArray()) {
            return "indexes over arrays";
        }
        return switch (asked.policy()) {
            case MERGE -> "conflictPolicy merge";
            case STRONG -> "consistency strong";
            case SIBLINGS, LAST_WRITE_WINS -> {
                if (asked.indexes().wereAny()) {
                    yield "indexes";
                }
                yield asked.hasRecords() ? "records" : "resolve";
            }
        };
    }

    /**
     * Objects to a feature that needs a newer format if this node knows nothing of the version of some member of the
     * ring. Such a member may run an older version, and {@link #rejectionOf} would then refuse it
     * when it comes back.
     */
    private static Optional<Rejection> rejectionOfUnknown(
            SortedMap<NodeId, MemberDescriptor> members,
            IntFunction<SortedSet<NodeId>> possiblyOlder,
            BucketProperties asked) {
        for (NodeId id : possiblyOlder.apply(MessageCodec.formatFor(asked))) {
            if (!members.containsKey(id)) {
                return Rejection.of(
                        id + " has been down since this node started, and may run a version that does not support "
                                + newestProperty(asked) + ": start it with the new version first");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns why a node can't be a member while the buckets are as they are; empty if it can. A version that does not
     * know documents would show its clients their encoding, and let them overwrite what others have changed.
     */
    Optional<Rejection> rejectionOf(MemberDescriptor node) {
        if (node.wireFormat() >= MessageCodec.FORMAT) {
            return Optional.empty();
        }
        if (OlderCatalogue.isUsedBy(node) && !older.fits()) {
            return Rejection.of("its version (" + node.program()
                    + ") can't hold as many buckets and tables as the cluster has. Upgrade that node");
        }
        for (BucketProperties bucket : table.catalogue().values()) {
            if (node.wireFormat() < MessageCodec.formatFor(bucket)) {
                return Rejection.of("its version (" + node.program() + ") does not support " + newestProperty(bucket)
                        + ", which the bucket " + bucket.bucket() + " has. Upgrade that node");
            }
            // The bucket's stored quorums may date from another N, and the node's version would use them unchanged. A
            // node that has a ring is exempt: it was here before, so N has not changed since.
            if (node.wireFormat() < Formats.PLACEMENT
                    && node.progress().settled() == 0
                    && bucket.hasQuorumsOfOtherReplicas(replicas.getAsInt())) {
                return Rejection.of("its version (" + node.program() + ") would use the quorums that the bucket "
                        + bucket.bucket() + " had before N was changed. Upgrade that node");
            }
        }
        return Optional.empty();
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
            older.invalidate();
            effects.add(new ControlEffect.PublishBuckets(acknowledgements.nextVersion(), table.catalogue(), changed));
        }
        return changed;
    }

    private void observe(Collection<BucketProperties> buckets, Now now) {
        buckets.forEach(bucket -> clock.observe(bucket.time(), now.wallMillis()));
    }
}
