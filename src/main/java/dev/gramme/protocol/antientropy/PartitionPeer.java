package dev.gramme.protocol.antientropy;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Hashes;

/** A partition and another owner of it, with which this node compares it in exchanges. */
record PartitionPeer(int partition, NodeId peer) implements Comparable<PartitionPeer> {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    @Override
    public int compareTo(PartitionPeer other) {
        int byPartition = Integer.compare(partition, other.partition);
        return byPartition != 0 ? byPartition : peer.compareTo(other.peer);
    }

    /**
     * Whether {@code self} begins the regular exchanges of this pair. One of the two nodes does, and each of them
     * equally often.
     */
    boolean isInitiatedBy(NodeId self) {
        boolean isSelfFirst = self.compareTo(peer) < 0;
        long hashOfPair = isSelfFirst ? hash(self, peer) : hash(peer, self);
        boolean doesFirstBegin = (hashOfPair & 1) == 0;
        return doesFirstBegin == isSelfFirst;
    }

    /**
     * Returns an offset within {@code span} that is fixed for this pair, so that exchanges are spread evenly over time.
     */
    long spread(NodeId self, long span) {
        // The lowest bit may have decided which node begins, and is then the same for all these pairs, so it is
        // dropped.
        return span <= 0 ? 0 : Long.remainderUnsigned(hash(self, peer) >>> 1, span);
    }

    /** A hash of the names. Unlike {@code hashCode}, it is the same on every machine and in every version. */
    private long hash(NodeId one, NodeId other) {
        return Hashes.mixedFnv(partition * GOLDEN, one.name() + '\0' + other.name());
    }

    /**
     * Whether the two nodes may compare the partition: both own it by the settled ring, and neither was removed by
     * force. It does not matter whether a ring change is moving the partition. A change can wait for a dead member
     * indefinitely, and the replicas would go unrepaired all that time.
     */
    static boolean mayCompare(Topology topology, int partition, NodeId self, NodeId peer) {
        return partition < topology.settled().partitions()
                && topology.settled().owns(self, partition)
                && topology.settled().owns(peer, partition)
                && topology.serves(self)
                && topology.serves(peer);
    }
}
