package dev.gramme.protocol.node;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.membership.MembershipEffects;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Gossip;
import dev.gramme.protocol.message.MemberRecord;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.RingSnapshot;
import dev.gramme.protocol.node.admin.ClusterJoin;
import dev.gramme.protocol.node.admin.KeyAgreement;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the ring table, the bucket table and the keys of clients equal on all members. A member sends a table that it
 * has changed to some others, and exchanges tables with members whose digests differ from its own. Buckets and keys
 * share a digest.
 */
final class TableExchange {
    /** A changed table goes to this many members at once. The others receive it from them, or notice by its digest. */
    private static final int PUSH_FANOUT = 4;

    /**
     * Time between two exchanges with one member because of a difference, as the reply to the last one may still be on
     * its way. Also the time after a change here, because members publish a table only when it is on their disk.
     */
    private static final long EXCHANGE_INTERVAL_NANOS = 200_000_000L;

    /** Marks the digest of a member that has the same tables, but may have forgotten keys of clients with its disk. */
    private static final long LACKING = 0x5DEECE66D1CE4E5BL;

    /** A member's ring that can't be merged with ours. There is no use in trying again while the member keeps it. */
    private record Conflict(long ringHash, String text) {}

    private final ControlSettings settings;
    private final BucketRegistry buckets;
    private final AccessKeyRegistry accessKeys;
    private final RingManager ring;
    private final ClusterJoin clusterJoin;
    private final Swim swim;
    private final MemberWarnings memberWarnings;
    private final MembershipEffects out;
    private final SortedMap<NodeId, Long> lastExchangeNanos = new TreeMap<>();
    private final SortedMap<NodeId, Conflict> conflicts = new TreeMap<>();
    private long pushedRingHash;
    private long pushedBucketsHash;
    private long lastPushNanos;
    /** The digest of the ring table that was received last. */
    private long receivedRingHash;

    /** The members whose keys of clients this node has received. */
    private final SortedSet<NodeId> accessKeysFrom = new TreeSet<>();

    private final KeyAgreement keyAgreement;

    TableExchange(
            ControlSettings settings,
            BucketRegistry buckets,
            AccessKeyRegistry accessKeys,
            KeyAgreement keyAgreement,
            RingManager ring,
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
        this.lastPushNanos = nowNanos - EXCHANGE_INTERVAL_NANOS;
    }

    /** Makes gossip carry the digests of the present tables. */
    void updateDigests() {
        long keysHash = accessKeys.savedHash();
        boolean lacksKeys = keysHash != 0 && keyAgreement.mayLack();
        swim.setTableHashes(ring.tableHash(), buckets.hash() ^ keysHash ^ (lacksKeys ? LACKING : 0));
    }

    private long bucketsHash() {
        return buckets.hash() ^ accessKeys.hash();
    }

    void forgetRemovedMembers() {
        lastExchangeNanos.keySet().retainAll(swim.records().keySet());
        conflicts.keySet().retainAll(swim.records().keySet());
        accessKeysFrom.retainAll(swim.records().keySet());
    }

    /** Merges the tables that a member has sent. */
    void merge(NodeId from, Message.Exchange exchange, Now now, List<Effect> effects) {
        Gossip gossip = exchange.gossip();
        RingSnapshot theirs = exchange.ring();
        boolean joins = clusterJoin.isUnderWay();
        if (theirs != null) {
            receivedRingHash = gossip.ringHash();
            clusterJoin.answered(theirs.settled().version() > 0);
        }
        if (theirs != null && !clusterJoin.isUnderWay()) {
            mergeRing(from, exchange, theirs, now);
            if (joins || ring.hasLostItsRing()) {
                accessKeys.forgetOwnChanges();
                keyAgreement.forget();
                accessKeysFrom.clear();
            }
        } else if (gossip.ringHash() == ring.tableHash()) {
            ring.memberAnswered();
        }
        Message.BucketTable table = exchange.buckets();
        AccessKeyTable theirKeys = exchange.accessKeys();
        if (table != null && !isOfAnotherRing(from, gossip)) {
            buckets.merge(table, now, effects);
        }
        if (theirKeys != null && !isOfAnotherRing(from, gossip) && !isBehind(from)) {
            accessKeys.merge(theirKeys, effects);
        }
        if (table != null && !isOfAnotherRing(from, gossip)) {
            accessKeysFrom.add(from);
        }
        noteSameKeys(from, gossip);
    }

    /**
     * Whether the member uses an older ring. It may have lost its disk and have started a cluster of its own, in which
     * a removed key was valid. Its keys count once it has our ring.
     */
    private boolean isBehind(NodeId member) {
        MemberRecord record = swim.records().get(member);
        return record == null
                || record.progress().settled() < ring.topology().settled().version();
    }

    /** @return whether the member's buckets and keys equal ours */
    private boolean noteSameKeys(NodeId from, Gossip gossip) {
        if (!hasSameBuckets(gossip) || isOfAnotherRing(from, gossip)) {
            return false;
        }
        accessKeysFrom.add(from);
        keyAgreement.sameKeys(from, gossip.bucketsHash() == bucketsHash());
        return true;
    }

    private boolean hasSameBuckets(Gossip gossip) {
        return gossip.bucketsHash() == bucketsHash() || gossip.bucketsHash() == (bucketsHash() ^ LACKING);
    }

    /** A member has answered a ping. */
    void answered(NodeId from, long sequence, Gossip gossip) {
        if (noteSameKeys(from, gossip)) {
            keyAgreement.answered(from, sequence);
        }
    }

    /**
     * Whether this node has the keys of clients that a majority of the members know, itself included. A single member
     * may have lost its disk too.
     */
    boolean areAccessKeysKnown() {
        Topology topology = ring.topology();
        long known = topology.members().stream()
                .filter(id -> id.equals(settings.self()) || accessKeysFrom.contains(id))
                .count();
        return topology.settled().version() > 0
                && 2 * known > topology.members().size();
    }

    private void mergeRing(NodeId from, Message.Exchange exchange, RingSnapshot theirs, Now now) {
        ring.membersChanged(new TreeMap<>(swim.records()));
        String objection = ring.merge(theirs, exchange.lineage(), from);
        if (objection.isEmpty()) {
            conflicts.remove(from);
            ring.memberAnswered();
        } else {
            conflicts.put(from, new Conflict(exchange.gossip().ringHash(), objection));
            memberWarnings.warnAboutMember(from, objection, now.nanos());
        }
    }

    /**
     * Whether the sender's ring can't be merged with ours. Then it belongs to another cluster, with other buckets and
     * other clients.
     */
    private boolean isOfAnotherRing(NodeId from, Gossip gossip) {
        Conflict conflict = conflicts.get(from);
        return conflict != null && conflict.ringHash() == gossip.ringHash();
    }

    /** Begins an exchange if the member's ring or buckets differ from ours. */
    void compare(NodeId from, Gossip gossip, long nowNanos) {
        boolean ringsDiffer = gossip.ringHash() != ring.tableHash()
                && !ring.isBeingPersisted(gossip.ringHash())
                && !clusterJoin.isUnderWay();
        Conflict conflict = conflicts.get(from);
        if (ringsDiffer && conflict != null && isOfAnotherRing(from, gossip)) {
            memberWarnings.warnAboutMember(from, conflict.text(), nowNanos);
            ringsDiffer = false;
        }
        noteSameKeys(from, gossip);
        Long before = lastExchangeNanos.get(from);
        boolean isDue = (before == null || nowNanos - before >= EXCHANGE_INTERVAL_NANOS)
                && nowNanos - lastPushNanos >= EXCHANGE_INTERVAL_NANOS;
        boolean bucketsDiffer = !hasSameBuckets(gossip) && !isOfAnotherRing(from, gossip);
        if (isDue && (ringsDiffer || bucketsDiffer)) {
            lastExchangeNanos.put(from, nowNanos);
            out.send(from, message(from, false, gossip, 1));
        }
    }

    /**
     * A message with this node's member record and the tables that the receiver lacks.
     *
     * @param to null if the receiver's id is not known
     * @param theirs the receiver's digests; null if they are not known
     * @param answers how often the two sides shall still reply
     */
    Message.Exchange message(@Nullable NodeId to, boolean withAllMembers, @Nullable Gossip theirs, int answers) {
        updateDigests();
        boolean sendsRing = theirs != null && theirs.ringHash() != ring.tableHash() && !clusterJoin.isUnderWay();
        boolean sendsBuckets = theirs != null && !hasSameBuckets(theirs) && !clusterJoin.isUnderWay();
        return new Message.Exchange(
                settings.cluster(),
                settings.partitions(),
                settings.replicas(),
                lineageFor(to),
                answers,
                withAllMembers ? swim.fullGossip() : swim.introduction(to),
                sendsRing ? ring.table() : null,
                sendsBuckets ? buckets.table().asMessage() : null,
                sendsBuckets && !accessKeys.table().isOpen() ? accessKeys.table() : null);
    }

    /** The lineage to send: 0 to nodes that are not known yet, and while this node is about to give up its ring. */
    private long lineageFor(@Nullable NodeId to) {
        boolean isKnown = to != null && swim.records().containsKey(to);
        return isKnown && !clusterJoin.isUnderWay() ? ring.lineage() : 0;
    }

    /**
     * Sends tables that have changed here to some members.
     *
     * <p>A table that another member has just sent is not sent on in a small cluster, because that member has sent it
     * to all others itself. Members that it could not reach notice the difference by the next digest. This matters: a
     * table lists thousands of owners, and the loops that serve clients decode it. With five members one change used to
     * be sent twenty times instead of four.
     */
    void push(long nowNanos) {
        boolean ringChanged = ring.tableHash() != pushedRingHash && !clusterJoin.isUnderWay();
        boolean bucketsChanged = bucketsHash() != pushedBucketsHash;
        if (!ringChanged && !bucketsChanged) {
            return;
        }
        lastPushNanos = nowNanos;
        boolean isKnownToAll = !bucketsChanged && ring.tableHash() == receivedRingHash;
        if (!isKnownToAll || swim.someAlive(PUSH_FANOUT + 1).size() > PUSH_FANOUT) {
            Gossip before = new Gossip(0, pushedRingHash, pushedBucketsHash, 0, List.of());
            for (NodeId peer : swim.someAlive(PUSH_FANOUT)) {
                out.send(peer, message(peer, false, before, 0));
            }
        }
        pushedRingHash = ringChanged ? ring.tableHash() : pushedRingHash;
        pushedBucketsHash = bucketsHash();
    }
}
