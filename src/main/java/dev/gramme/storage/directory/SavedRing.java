package dev.gramme.storage.directory;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.RingSnapshot;
import dev.gramme.protocol.node.transition.PersistedTopologyCodec;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads the file in which this node saves the ring, to tell whether a damaged partition can be fetched from another
 * node. Storage reads it itself, because recovery runs before the rest of the node has started. The file has the
 * <em>settled</em> ring and, during a change of the cluster, the <em>proposed</em> next one.
 */
public final class SavedRing {
    public static final String NAME = "topology";

    private SavedRing() {}

    /**
     * Whether the partition has another owner than this node, in the settled or the proposed ring. True if the file
     * can't be read. If the proposed ring has N = 1, its owner does not count, because it can get the data only from
     * this node.
     *
     * @param firstReplicas the N that counts if no ring was saved
     */
    public static boolean hasOtherOwners(DataDirectory directory, int partition, int firstReplicas) {
        try {
            byte[] saved = AtomicFile.read(directory.root().resolve(NAME));
            if (saved == null) {
                return firstReplicas > 1;
            }
            RingSnapshot table = PersistedTopologyCodec.decode(saved).table();
            Set<NodeId> owners = new HashSet<>(table.settled().owners(partition));
            if (table.proposal() instanceof Proposal proposal
                    && proposal.target() instanceof Ring target
                    && target.replicas() > 1) {
                owners.addAll(target.owners(partition));
            }
            return !owners.equals(Set.of(new NodeId(directory.identity().node())));
        } catch (IOException | MalformedException unreadable) {
            return true;
        }
    }
}
