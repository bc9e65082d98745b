package dev.gramme.sim.checks;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Holdings;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that every acknowledgement is true when it is given. When a coordinator reports a write as done, W disks must
 * durably hold its version or a state that replaced it. When a replica answers OK, its disk must durably hold the state
 * that it received.
 *
 * <p>The checker looks inside the nodes. So it finds at once what a crash would reveal in few seeds only.
 */
public final class AcknowledgementsAreDurable extends LiveChecker {
    private record RequestId(NodeId from, NodeId to, long id) implements Comparable<RequestId> {
        @Override
        public int compareTo(RequestId other) {
            int byFrom = from.compareTo(other.from);
            int byTo = byFrom != 0 ? byFrom : to.compareTo(other.to);
            return byTo != 0 ? byTo : Long.compare(id, other.id);
        }
    }

    private record Request(Message.ReplicaPut put, long nanos) {}

    private final SimCluster cluster;
    private final SortedMap<RequestId, Request> requests = new TreeMap<>();
    /** Nodes that gave up a hint of the key because its owner stayed away for too long. */
    private final SortedMap<Key, SortedSet<NodeId>> gaveUpHint = new TreeMap<>();

    /** By digest, the contexts of the states for which deltas may stand. */
    private final Map<Long, CausalContext> contexts = new HashMap<>();

    public AcknowledgementsAreDurable(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    /** A copy that was made since then may have been lost again before the answer. */
    private boolean judgesSince(long nanos, Predicate<Holdings> holders) {
        return judges(cluster.history().losses().excuseForLosing(holders, 1, nanos, nowNanos()));
    }

    public void written(Mutation mutation) {
        if (mutation instanceof Mutation.SetState set && set.delta() instanceof StateDelta delta) {
            contexts.put(delta.digest(), set.state().context());
        }
    }

    public void requested(NodeId from, NodeId to, Message.ReplicaPut put) {
        if (!Bucket.isStrong(put.key())) {
            requests.put(new RequestId(from, to, put.id()), new Request(put, nowNanos()));
        }
    }

    public void replied(NodeId by, NodeId to, Message.ReplicaPutReply reply) {
        Request request = requests.get(new RequestId(to, by, reply.id()));
        if (request == null) {
            return;
        }
        Message.ReplicaPut put = request.put();
        if (put.delta() != null && reply.status() == ReplicaStatus.OK) {
            boolean isOfSiblings = Bucket.SIBLINGS.equals(put.key().bucket());
            cluster.reached(isOfSiblings ? RareCase.SIBLING_DELTA_APPLIED : RareCase.DELTA_APPLIED);
        } else if (reply.status() == ReplicaStatus.LACKS_BASE) {
            cluster.reached(RareCase.DELTA_LACKED_BASE);
        }
        if (put.hintFor() == null && !cluster.rings().settled().owns(by, cluster.partitionOf(put.key()))) {
            // The node may have dropped the partition in the same fsync. By the settled ring other nodes must hold the
            // state.
            return;
        }
        if (reply.status() != ReplicaStatus.OK || !judgesSince(request.nanos(), Holdings.withKey(put.key()))) {
            return;
        }
        DiskContents disk = cluster.node(by).stored();
        VersionSet durable = put.hintFor() == null ? disk.state(put.key()) : disk.mergedState(put.key());
        if (put.hintFor() != null) {
            // The hint may have been delivered and dropped by now. During a ring change it may have moved on to the new
            // owners.
            int partition = cluster.partitionOf(put.key());
            SortedSet<NodeId> newOwners =
                    new TreeSet<>(cluster.rings().settled().owners(partition));
            newOwners.add(put.hintFor());
            cluster.serving()
                    .forEach(process -> newOwners.addAll(process.topology().owners(partition)));
            for (NodeId newOwner : newOwners) {
                durable = durable.merge(cluster.node(newOwner).stored().state(put.key()));
            }
        }
        CausalContext sent = put.delta() == null
                ? put.state().context()
                : contexts.getOrDefault(put.delta().digest(), CausalContext.EMPTY);
        if (!durable.context()
                .join(cluster.history().purgedStates().context(put.key()))
                .covers(sent)) {
            addFinding(by + " acknowledged " + put + " to " + to + ", but its disk has " + durable);
        }
    }

    /**
     * Records that a node gave up a hint because too many waited for its owner. The other owners hold the write
     * instead.
     */
    public void gaveUpHint(NodeId by, Key key) {
        gaveUpHint.computeIfAbsent(key, k -> new TreeSet<>()).add(by);
    }

    boolean hasGivenUpHint(Key key) {
        return gaveUpHint.containsKey(key);
    }

    public void answered(NodeId by, PutCommand command, PutOutcome outcome, long askedNanos) {
        if (!(outcome instanceof PutOutcome.Written written)
                || !judgesSince(askedNanos, Holdings.withVersion(command.key(), written.dot()))) {
            return;
        }
        Key key = command.key();
        int needed = cluster.quorums().leastCopies(by, command.options());
        int partition = cluster.partitionOf(key);
        SortedSet<NodeId> owners = new TreeSet<>(cluster.rings().settled().owners(partition));
        cluster.serving().forEach(process -> owners.addAll(process.topology().owners(partition)));
        SortedSet<NodeId> holders = new TreeSet<>();
        for (SimNode node : cluster.nodes()) {
            VersionSet durable = node.stored().mergedState(key);
            boolean holds = durable.context()
                    .join(cluster.history().purgedStates().context(key))
                    .covers(written.dot());
            if (holds && (!command.options().strict() || owners.contains(node.id()))) {
                holders.add(node.id());
            }
        }
        SortedSet<NodeId> counted = new TreeSet<>(holders);
        if (holders.size() >= Math.min(needed, cluster.scenario().replicas() - 1)) {
            // An owner may have been away for so long that its fallback gave up the hint before this answer. The
            // fallback still counts, because all other owners hold the write.
            counted.addAll(gaveUpHint.getOrDefault(key, new TreeSet<>()));
        }
        if (counted.size() < needed) {
            addFinding(by + " answered that "
                    + command.action().idempotencyKey() + " of " + key + " was written at W=" + needed + " ("
                    + written + "), but only the disks of " + holders + " have it");
        }
    }
}
