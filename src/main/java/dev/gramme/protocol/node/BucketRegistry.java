package dev.gramme.protocol.node;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.membership.BucketTable;
import dev.gramme.protocol.message.MemberRecord;
import dev.gramme.protocol.message.Message;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The bucket properties that this node knows: set by clients, merged with those of other members, published on change.
 */
final class BucketRegistry {
    private final int replicas;
    private final HybridLogicalClock clock = new HybridLogicalClock();
    private BucketTable table;
    private long hash;

    BucketRegistry(int replicas, SortedMap<String, BucketProperties> persisted) {
        this.replicas = replicas;
        this.table = new BucketTable(persisted);
        this.hash = table.hash();
    }

    BucketTable table() {
        return table;
    }

    long hash() {
        return hash;
    }

    void start(Now now, List<Effect> effects) {
        observe(now);
        if (!table.byBucket().isEmpty()) {
            effects.add(new Effect.PublishBuckets(table.byBucket()));
        }
    }

    /**
     * Returns whether the properties were set. An {@link Effect.BucketSet} answers the client in either case.
     *
     * @param members all nodes that have been heard of since this node started
     * @param ringMembers some of them may not be among {@code members}
     */
    boolean set(
            Event.SetBucket set,
            SortedMap<NodeId, MemberRecord> members,
            SortedSet<NodeId> ringMembers,
            Now now,
            List<Effect> effects) {
        BucketProperties asked = set.properties();
        String objection = BucketTable.objection(asked, replicas);
        if (objection.isEmpty() && !table.hasRoomFor(asked.bucket())) {
            objection = BucketProperties.MAX_BUCKETS_WITH_PROPERTIES
                    + " buckets have properties of their own already, which is the most: use one of those, or the"
                    + " defaults";
        }
        if (objection.isEmpty() && !table.hasRoomForIndexes(asked)) {
            objection = "a cluster has at most " + Indexes.MAX_OF_CLUSTER + " indexes: drop some first";
        }
        if (objection.isEmpty() && !table.hasRoomForDefinition(asked)) {
            objection = "the definitions of all tables would be too large: delete some tables or tags first";
        }
        if (objection.isEmpty()) {
            objection = objectionToFormat(members.values(), asked);
        }
        BucketProperties present =
                table.byBucket().getOrDefault(asked.bucket(), BucketProperties.defaults(asked.bucket(), replicas));
        if (objection.isEmpty() && present.policy() == ConflictPolicy.STRONG && asked.policy() != present.policy()) {
            objection = "the bucket " + asked.bucket() + " is strong, and stays so: use another bucket";
        }
        if (objection.isEmpty() && MessageCodec.formatFor(asked) > MessageCodec.formatFor(present)) {
            objection = objectionToUnknown(members, ringMembers, asked);
        }
        if (!objection.isEmpty()) {
            effects.add(new Effect.BucketSet(set.request(), asked, objection));
            return false;
        }
        long time = nextTime(asked.bucket(), now);
        // Under another conflict policy, readers see other values in the same states.
        Indexes kept = asked.policy() == present.policy() ? present.indexes() : Indexes.NONE;
        BucketProperties timed = (present.hasRecords() ? asked.withRecords() : asked)
                .with(asked.indexes().after(kept, time).knowing(present.indexes()))
                .at(time);
        replaceTable(table.merge(List.of(timed), replicas), effects);
        effects.add(new Effect.BucketSet(set.request(), timed, ""));
        return true;
    }

    /** Notes that an index is built. That changes no property, so it overrides no change at another node. */
    void built(Event.IndexBuilt built, List<Effect> effects) {
        BucketProperties present = table.byBucket().get(built.bucket());
        if (present != null) {
            Indexes known =
                    present.indexes().knowing(Indexes.of(List.of(built.index().built())));
            if (!known.equals(present.indexes())) {
                replaceTable(table.merge(List.of(present.with(known)), replicas), effects);
            }
        }
    }

    /**
     * Refuses properties that a member's program can't decode, because it could not decode the message around them
     * either.
     */
    private static String objectionToFormat(Collection<MemberRecord> members, BucketProperties asked) {
        int format = MessageCodec.formatOf(new Message.BucketTable(List.of(asked)));
        for (MemberRecord member : members) {
            if (member.wireFormat() < format) {
                return member.id() + " runs a program (" + member.program()
                        + ") that does not know " + newestProperty(asked)
                        + " yet: start the new program there first, or remove it";
            }
        }
        return "";
    }

    private static String newestProperty(BucketProperties asked) {
        if (asked.indexes().isAnyOverArray()) {
            return "indexes over arrays";
        }
        return switch (asked.policy()) {
            case MERGE -> "conflictPolicy merge";
            case STRONG -> "consistency strong";
            case SIBLINGS, LAST_WRITE_WINS ->
                asked.indexes().wereAny() ? "indexes" : asked.hasRecords() ? "records" : "resolve";
        };
    }

    /**
     * A member that this node has not heard of may run an older program. One that does not know {@code resolve} only
     * answers with all siblings, but one that does not know documents could not come back: see {@link #objectionTo}.
     */
    private static String objectionToUnknown(
            SortedMap<NodeId, MemberRecord> members, SortedSet<NodeId> ringMembers, BucketProperties asked) {
        for (NodeId id : ringMembers) {
            if (!members.containsKey(id)) {
                return id + " has been away since this node started, and may run a program that does not know "
                        + newestProperty(asked) + " yet: start the new program there first, or remove it";
            }
        }
        return "";
    }

    /**
     * Returns why a node can't be a member while the buckets are as they are; empty if it can. A program that does not
     * know documents would show its clients their encoding, and let them overwrite what others have changed.
     */
    String objectionTo(MemberRecord node) {
        for (BucketProperties bucket : table.byBucket().values()) {
            if (node.wireFormat() < MessageCodec.formatFor(bucket)) {
                return "its program (" + node.program() + ") does not know " + newestProperty(bucket)
                        + ", which the bucket " + bucket.bucket() + " has. Start the new program there";
            }
        }
        return "";
    }

    void merge(Message.BucketTable other, Now now, List<Effect> effects) {
        BucketTable merged = table.merge(other.buckets(), replicas);
        if (!merged.equals(table)) {
            replaceTable(merged, effects);
            observe(now);
        }
    }

    /**
     * Later than the bucket's present time, even if that came from a clock too far ahead to follow: no set may be
     * without effect.
     */
    private long nextTime(String bucket, Now now) {
        BucketProperties before = table.byBucket().get(bucket);
        long tick = clock.tick(now.wallMillis());
        return before == null ? tick : Math.max(tick, before.time() + 1);
    }

    private void replaceTable(BucketTable next, List<Effect> effects) {
        table = next;
        hash = next.hash();
        effects.add(new Effect.PublishBuckets(next.byBucket()));
    }

    private void observe(Now now) {
        table.byBucket().values().forEach(bucket -> clock.observe(bucket.time(), now.wallMillis()));
    }
}
