package dev.gramme.sim.checks;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.cluster.DiskEpoch;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a node learns of the rollback of its disk from any witness, and that no other node is accused of one. If
 * all members are witnesses, the node must not vote or count for a strict read before it has learned.
 */
public final class RollbacksAreNoticed extends LiveChecker {
    /** The other members that remember a later state of a disk than its snapshot has. */
    public enum Witnesses {
        UNCERTAIN,
        SOME,
        ALL
    }

    private record Request(NodeId from, NodeId to, long id) {}

    private final SimCluster cluster;
    private final SortedMap<NodeId, Witnesses> unnoticed = new TreeMap<>();
    private final Set<NodeId> replacedDisks = new TreeSet<>();
    private final Set<Request> strictReads = new HashSet<>();

    public RollbacksAreNoticed(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void diskReplaced(NodeId node, Witnesses witnesses) {
        replacedDisks.add(node);
        unnoticed.put(node, witnesses);
    }

    public void noticed(NodeId node) {
        judged();
        unnoticed.remove(node);
        if (replacedDisks.contains(node)) {
            cluster.reached(RareCase.ROLLBACK_NOTICED);
        } else {
            addFinding(node + " takes its disk for rolled back, but it never was");
        }
    }

    /** Whether the node's partitions pass for complete, but must not count. */
    public boolean awaitsVerdict(NodeId node) {
        return unnoticed.get(node) == Witnesses.ALL;
    }

    public void sent(NodeId from, NodeId to, Message message) {
        if (message instanceof Message.ReplicaGet get && get.ring() != 0 && awaitsVerdict(to)) {
            strictReads.add(new Request(from, to, get.id()));
        }
        if (message instanceof Message.DiskEpochs epochs && awaitsVerdict(to) && hasForgottenJoiner(from, to, epochs)) {
            unnoticed.put(to, Witnesses.UNCERTAIN);
        }
        if (awaitsVerdict(from) && reliesOnDisk(from, to, message)) {
            addFinding(from + " sends " + message + " before it has noticed the rollback of its disk");
        }
    }

    /** A member drops the epoch of a node whose join is superseded, and is no witness when that node joins again. */
    private boolean hasForgottenJoiner(NodeId from, NodeId to, Message.DiskEpochs epochs) {
        Set<NodeId> members = cluster.rings().settled().members().keySet();
        return epochs.remembered().equals(DiskEpoch.NONE)
                && members.contains(from)
                && !members.contains(to)
                && !to.equals(cluster.rings().settled().evicted());
    }

    private boolean reliesOnDisk(NodeId from, NodeId to, Message message) {
        return switch (message) {
            case Vote vote -> vote.isGranted();
            case VoteRequest request -> true;
            case Message.ReplicaDigest reply -> strictReads.contains(new Request(to, from, reply.id()));
            case Message.ReplicaGetReply reply ->
                reply.status() == ReplicaStatus.OK && strictReads.contains(new Request(to, from, reply.id()));
            default -> false;
        };
    }

    /** Call it when all members have been in touch for a while. */
    public void converged() {
        unnoticed.forEach((node, witnesses) -> {
            if (witnesses != Witnesses.UNCERTAIN
                    && cluster.rings().settled().members().containsKey(node)) {
                addFinding(node + " has never noticed the rollback of its disk");
            }
        });
    }
}
