package dev.gramme.protocol.controlplane;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClusterJoin;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.membership.MembershipEffects;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps three tables equal on all members: the ring with any pending changes, the catalogue, and the access keys.
 *
 * <p>A table spreads in two ways. A member that has changed one {@linkplain #push pushes} it to a few others. And all
 * gossip carries two digests, one of the ring and one of the buckets and keys together, so that a member that
 * {@linkplain #compare notices a difference} begins a sync ({@link Message.Sync}). Of the catalogue, only the
 * differences are sent: see {@link dev.gramme.protocol.catalogue}.
 *
 * <p>While an operator has this node <em>join</em> another cluster ({@link ClusterJoin}), it sends none of its own
 * tables, because it is about to give them up.
 */
final class MetadataSync {
    /** A changed table goes to this many members at once. The others receive it from them, or notice by its digest. */
    private static final int PUSH_FANOUT = 4;

    /**
     * Time between two syncs with one member because of a difference, as the reply to the last one may still be on its
     * way. Also the time after a change here, because members publish a table only when it is on their disk.
     */
    private static final long SYNC_INTERVAL_NANOS = 200_000_000L;

    /** Ends the wait for a catalogue that changes so often that no digest ever matches. */
    private static final long MAX_FETCH_NANOS = 3_000_000_000L;

    /**
     * Marks the digest of a member that may have forgotten access keys with its disk. The others start no sync because
     * of the mark, but do not count that member as a witness that no key has been revoked ({@link KeyAgreement}).
     */
    private static final long MAY_LACK_KEYS = 0x5DEECE66D1CE4E5BL;

    /** A member's ring that can't be merged with ours. There is no use in trying again while the member keeps it. */
    private record Conflict(long ringHash, String text) {}

    private final ControlSettings settings;
    private final BucketRegistry buckets;
    private final AccessKeyRegistry accessKeys;
    private final RingAgreement ring;
    private final ClusterJoin clusterJoin;
    private final Swim swim;
    private final MemberWarnings memberWarnings;
    private final MembershipEffects out;
    private final SortedMap<NodeId, Long> lastSyncNanos = new TreeMap<>();
    private final SortedMap<NodeId, Conflict> conflicts = new TreeMap<>();
    /** The digest of the ring table at the last {@link #push}; likewise {@link #pushedBucketsHash}. */
    private long pushedRingHash;

    private long pushedBucketsHash;
    private long lastPushNanos;

    /** The digest of the ring table that was received last. */
    private long receivedRingHash;

    /** The members whose access keys this node has received. */
    private final SortedSet<NodeId> accessKeysFrom = new TreeSet<>();

    /** Whether any member has had the same catalogue since this node started. */
    private boolean hasMatchedBuckets;

    /** By member, the hash of this node's catalogue when the member last had the same. */
    private final SortedMap<NodeId, Long> matchedBucketsHashes = new TreeMap<>();

    /** When a member first confirmed the ring; null before. */
    private @Nullable Long confirmedNanos;

    private final KeyAgreement keyAgreement;

    MetadataSync(
            ControlSettings settings,
            BucketRegistry buckets,
            AccessKeyRegistry accessKeys,
            KeyAgreement keyAgreement,
            RingAgreement ring,
            ClusterJoin clusterJoin,
            Swim swim,
            MemberWarnings memberWarnings,
            MembershipEffects out,
            long nowNanos) {
        this.settings = settings;
        this.buckets = buckets;
        this.accessKeys = accessKeys;
        this.keyAgreement = keyAgreement;
        this.ring = ring;
        this.clusterJoin = clusterJoin;
        this.swim = swim;
        this.memberWarnings = memberWarnings;
        this.out = out;
        this.pushedRingHash = ring.tableHash();
        this.pushedBucketsHash = bucketsHash();
        this.lastPushNanos = nowNanos - SYNC_INTERVAL_NANOS;
    }

    /** Makes gossip carry the digests of the present tables. */
    void updateDigests() {
        // Members take an equal digest as this node's confirmation of a change, so only keys on the disk count.
        long keysHash = accessKeys.savedHash();
        // The hash is 0 if this node has never had a key. Its digest is then that of the catalogue alone.
        boolean lacksKeys = keysHash != 0 && keyAgreement.mayLack();
        swim.setTableHashes(ring.tableHash(), buckets.hash() ^ keysHash ^ (lacksKeys ? MAY_LACK_KEYS : 0));
    }

    /** The digest of the buckets and the access keys together. Gossip has one field for both, named after buckets. */
    private long bucketsHash() {
        return buckets.hash() ^ accessKeys.hash();
    }

    void forgetRemovedMembers() {
        lastSyncNanos.keySet().retainAll(swim.descriptors().keySet());
        conflicts.keySet().retainAll(swim.descriptors().keySet());
        accessKeysFrom.retainAll(swim.descriptors().keySet());
        matchedBucketsHashes.keySet().retainAll(swim.descriptors().keySet());
    }

    /**
     * Merges the tables that a member has sent.
     *
     * @return how many messages are to follow, from each side in turn
     */
    int merge(NodeId from, Message.Sync sync, Now now, List<ControlEffect> effects) {
        Gossip gossip = sync.gossip();
        RingSnapshot theirs = sync.ring();
        boolean joins = clusterJoin.isInProgress();
        if (theirs != null) {
            receivedRingHash = gossip.ringHash();
            clusterJoin.answered(theirs.settled().version() > 0);
        }
        // The join is checked again, because answered() ends it if the sender has a ring.
        if (theirs != null && !clusterJoin.isInProgress()) {
            if (joins) {
                buckets.forgetDrops(effects);
            }
            mergeRing(from, sync, theirs, now);
            if (joins || ring.hasLostItsRing()) {
                forgetOwnKeyChanges();
            }
        } else if (gossip.ringHash() == ring.tableHash()) {
            // The sender has the same ring table. If that is empty, both are new, and the first ring may be made now.
            ring.memberAnswered();
        }
        Message.CataloguePage page = sync.buckets();
        AccessKeyTable theirKeys = sync.accessKeys();
        int answers = sync.answersToFollow();
        if (page != null && !isOfAnotherRing(from, gossip)) {
            boolean hasNews = buckets.merge(page, now, effects);
            if (!page.segments().isEmpty()) {
                // A large catalogue arrives in pages, along with segments: digests of parts of the sender's catalogue.
                // While these differ from ours, one more round trip follows if this page brought news, or if the sync
                // is still going on and has brought only digests so far.
                boolean needsMorePages =
                        (hasNews || (answers > 0 && page.buckets().isEmpty()))
                                && buckets.table().differsFrom(page.segments());
                answers = needsMorePages ? Math.max(answers, 2) : answers;
            }
        }
        boolean takesKeys = theirKeys != null && !isOfAnotherRing(from, gossip) && !isBehind(from);
        if (theirKeys != null && takesKeys) {
            if (accessKeys.table().isOpen()) {
                // The members that matched this node so far had no keys either, so they have lost or missed them too.
                // They could not say so, because a digest without keys never has the mark.
                keyAgreement.forgetWitnesses();
            }
            accessKeys.merge(theirKeys, effects);
        }
        // The keys travel with every page of the catalogue, so a page without keys says that the sender has none. A
        // sender whose keys were ignored does not count, or a wiped node could take the cluster for an open one.
        if (page != null && !isOfAnotherRing(from, gossip) && (theirKeys == null || takesKeys)) {
            accessKeysFrom.add(from);
        }
        noteIfSameBucketsAndKeys(from, gossip);
        return answers;
    }

    /**
     * This node ran alone, or lost its disk, and now takes a cluster's ring. Discards the changes of access keys that
     * it has made meanwhile, or gossip would spread them to that cluster.
     */
    void forgetOwnKeyChanges() {
        accessKeys.forgetOwnChanges();
        keyAgreement.forget();
        accessKeysFrom.clear();
    }

    /**
     * Whether the member uses an earlier ring. It may have lost its disk and started a cluster of its own, in which a
     * key that we have removed was valid. Merging its keys could bring that one back, so they count only once the
     * member has our ring.
     */
    private boolean isBehind(NodeId member) {
        MemberDescriptor descriptor = swim.descriptor(member);
        return descriptor == null
                || descriptor.progress().settled() < ring.topology().settled().version();
    }

    /** @return whether the member's buckets and keys equal ours */
    private boolean noteIfSameBucketsAndKeys(NodeId from, Gossip gossip) {
        if (!hasSameBuckets(gossip) || isOfAnotherRing(from, gossip)) {
            return false;
        }
        accessKeysFrom.add(from);

        hasMatchedBuckets = true;
        matchedBucketsHashes.put(from, buckets.hash());
        keyAgreement.sameKeys(from, /* remembers= */ gossip.bucketsHash() == bucketsHash());
        return true;
    }

    /**
     * Whether every member has had the present catalogue, so that any change that it lacks has a later time. Joining
     * and evicted members count too, because they may have taken a change just before they were cut off.
     */
    boolean haveAllHadOurBuckets() {
        Stream<NodeId> alive = swim.descriptors().keySet().stream().filter(swim::isAlive);
        return Stream.concat(ring.topology().membersAndEvicted().stream(), alive)
                .filter(member -> !member.equals(settings.self()))
                .allMatch(member -> Objects.equals(matchedBucketsHashes.get(member), buckets.hash()));
    }

    /** Whether the sender has the same buckets and access keys, whether or not it may have forgotten keys. */
    private boolean hasSameBuckets(Gossip gossip) {
        return gossip.bucketsHash() == bucketsHash() || gossip.bucketsHash() == (bucketsHash() ^ MAY_LACK_KEYS);
    }

    void ringConfirmed(long nowNanos) {
        confirmedNanos = Objects.requireNonNullElse(confirmedNanos, nowNanos);
    }

    /** Whether this node has just found the other members, and may lack buckets that were set while it was down. */
    boolean isFetchingBuckets(long nowNanos) {
        return !hasMatchedBuckets && confirmedNanos != null && nowNanos - confirmedNanos < MAX_FETCH_NANOS;
    }

    /**
     * A member has answered a ping. If it has the same buckets and keys, that counts towards {@link KeyAgreement}'s
     * majority, and may confirm a change to {@link BucketAcknowledgements}.
     */
    void answered(NodeId from, Message.Ack ack) {
        if (noteIfSameBucketsAndKeys(from, ack.gossip())) {
            keyAgreement.answered(from, ack.sequence());
            if (!ack.hasUnsavedBuckets()) {
                buckets.acknowledgements().confirmedBy(from);
            }
        }
    }

    /**
     * Whether this node has the access keys that a majority of the members know, itself included. A node without stored
     * keys waits for that before it serves clients. One answer would not do, because that member may have lost its disk
     * too.
     */
    boolean areAccessKeysKnown() {
        return 2 * accessKeySources() > ring.topology().members().size();
    }

    /** Whether it has those of half of the members, not only its own. One of them belongs to every majority. */
    boolean areAccessKeysOfHalfKnown() {
        long sources = accessKeySources();
        return sources > 1 && 2 * sources >= ring.topology().members().size();
    }

    private long accessKeySources() {
        Topology topology = ring.topology();
        return topology.settled().version() == 0
                ? 0
                : topology.members().stream()
                        .filter(id -> id.equals(settings.self()) || accessKeysFrom.contains(id))
                        .count();
    }

    private void mergeRing(NodeId from, Message.Sync sync, RingSnapshot theirs, Now now) {
        ring.membersChanged(new TreeMap<>(swim.descriptors()));
        Optional<Rejection> rejection = ring.merge(theirs, sync.lineage(), from);
        if (rejection.isEmpty()) {
            conflicts.remove(from);
            ring.memberAnswered();
        } else {
            conflicts.put(
                    from, new Conflict(sync.gossip().ringHash(), rejection.get().reason()));
            memberWarnings.warnAboutMember(from, rejection.get().reason(), now.nanos());
        }
    }

    /**
     * Whether the sender's ring can't be merged with ours. Then it belongs to another cluster, with other buckets and
     * other clients.
     */
    boolean isOfAnotherRing(NodeId from, Gossip gossip) {
        Conflict conflict = conflicts.get(from);
        return conflict != null && conflict.ringHash() == gossip.ringHash();
    }

    /** Begins a sync if the member's ring or buckets differ from ours. */
    void compare(NodeId from, Gossip gossip, long nowNanos) {
        // A different ring calls for no sync if this node is just writing that very table to its disk, is about to give
        // up its ring, or has already found that the member's ring can't be merged.
        boolean needsRingSync = gossip.ringHash() != ring.tableHash()
                && !ring.isBeingPersisted(gossip.ringHash())
                && !clusterJoin.isInProgress();
        Conflict conflict = conflicts.get(from);
        if (needsRingSync && conflict != null && isOfAnotherRing(from, gossip)) {
            memberWarnings.warnAboutMember(from, conflict.text(), nowNanos);
            needsRingSync = false;
        }
        noteIfSameBucketsAndKeys(from, gossip);
        Long before = lastSyncNanos.get(from);
        boolean isDue = (before == null || nowNanos - before >= SYNC_INTERVAL_NANOS)
                && nowNanos - lastPushNanos >= SYNC_INTERVAL_NANOS;
        boolean bucketsDiffer = !hasSameBuckets(gossip) && !isOfAnotherRing(from, gossip);
        if (isDue && (needsRingSync || bucketsDiffer)) {
            lastSyncNanos.put(from, nowNanos);
            out.send(
                    from,
                    message(
                            from,
                            /* withAllMembers= */ false,
                            /* answers= */ 1,
                            ringsDiffer(gossip),
                            differences(gossip, /* theirs= */ null, nowNanos)));
        }
    }

    /**
     * A message with this node's descriptor alone.
     *
     * @param to null if the receiver's id is not known
     * @param answers how often the two sides shall still reply
     */
    Message.Sync introduction(@Nullable NodeId to, boolean withAllMembers, int answers) {
        return message(to, withAllMembers, answers, /* lacksRing= */ false, /* page= */ null);
    }

    /** A message with this node's descriptor and what the sender of {@code theirs} lacks. */
    Message.Sync reply(NodeId to, boolean withAllMembers, Message.Sync theirs, int answers, long nowNanos) {
        Gossip gossip = theirs.gossip();
        return message(
                to, withAllMembers, answers, ringsDiffer(gossip), differences(gossip, theirs.buckets(), nowNanos));
    }

    private boolean ringsDiffer(Gossip theirs) {
        return theirs.ringHash() != ring.tableHash();
    }

    /**
     * Returns what to send of the catalogue; null if the receiver has the same buckets and keys.
     *
     * @param theirs what the receiver has just sent of its catalogue; null if nothing
     */
    private Message.@Nullable CataloguePage differences(
            Gossip gossip, Message.@Nullable CataloguePage theirs, long nowNanos) {
        if (hasSameBuckets(gossip)) {
            return null;
        }
        return buckets.table().differences(theirs, TimeUnit.NANOSECONDS.toMillis(nowNanos));
    }

    /**
     * Builds a sync. While this node is joining another cluster, it sends none of its tables.
     *
     * @param withAllMembers whether to send all descriptors, or only this node's own
     * @param answers how many messages are to follow, from each side in turn
     * @param lacksRing whether the receiver needs our ring table
     * @param page null if the receiver has the same buckets and keys. Otherwise the access keys are sent with it,
     *     unless there never was one ({@link AccessKeyTable#isOpen})
     */
    private Message.Sync message(
            @Nullable NodeId to,
            boolean withAllMembers,
            int answers,
            boolean lacksRing,
            Message.@Nullable CataloguePage page) {
        updateDigests();
        boolean sendsRing = lacksRing && !clusterJoin.isInProgress();
        boolean sendsBuckets = page != null && !clusterJoin.isInProgress();
        return new Message.Sync(
                settings.cluster(),
                settings.partitions(),
                ring.topology().settled().replicas(),
                lineageFor(to),
                answers,
                withAllMembers ? swim.fullGossip() : swim.introduction(to),
                sendsRing ? ring.table() : null,
                sendsBuckets ? page : null,
                sendsBuckets && !accessKeys.table().isOpen() ? accessKeys.table() : null);
    }

    /**
     * The lineage to send, by which a receiver refuses another cluster's ring. It is 0 (unknown) to nodes that are not
     * known yet, and while this node is about to give up its ring.
     */
    private long lineageFor(@Nullable NodeId to) {
        boolean isKnown = to != null && swim.descriptors().containsKey(to);
        return isKnown && !clusterJoin.isInProgress() ? ring.lineage() : 0;
    }

    /**
     * Sends tables that have changed here to some members. Must be called at the end of each event.
     *
     * <p>A table that another member has just sent is not sent on in a small cluster, because that member has sent it
     * to all others itself. Members that it could not reach notice the difference by the next digest. This matters: a
     * table lists thousands of owners, and the loops that serve clients decode it. With five members, one change would
     * otherwise be sent twenty times instead of four.
     */
    void push(long nowNanos) {
        boolean ringChanged = ring.tableHash() != pushedRingHash && !clusterJoin.isInProgress();
        boolean bucketsChanged = bucketsHash() != pushedBucketsHash;
        if (!ringChanged && !bucketsChanged) {
            return;
        }
        // compare() begins no sync for one interval after lastPushNanos. Changes of buckets move it at most every
        // second interval, so that a stream of them can't put off the sync with a member that has missed one.
        if (ringChanged || nowNanos - lastPushNanos >= 2 * SYNC_INTERVAL_NANOS) {
            lastPushNanos = nowNanos;
        }
        Message.CataloguePage changes = buckets.takeChanges();
        boolean isKnownToAll = !bucketsChanged && ring.tableHash() == receivedRingHash;
        if (!isKnownToAll || swim.someAlive(PUSH_FANOUT + 1).size() > PUSH_FANOUT) {
            for (NodeId peer : swim.someAlive(PUSH_FANOUT)) {
                out.send(
                        peer,
                        message(
                                peer,
                                /* withAllMembers= */ false,
                                /* answers= */ 0,
                                ringChanged,
                                bucketsChanged ? changes : null));
            }
        }
        pushedRingHash = ringChanged ? ring.tableHash() : pushedRingHash;
        pushedBucketsHash = bucketsHash();
    }
}
