package dev.gramme.protocol.message;

import dev.gramme.model.version.PurgeFence;
import java.util.List;

/**
 * A reply in anti-entropy (DeCandia et al. 2007, 4.7). Another owner of a partition descends this node's Merkle tree
 * with {@link RepairRequest}s: it gets the hashes of inner nodes, and then the keys of the leaves that differ, each
 * with a hash of its versions.
 */
public sealed interface TreeReply extends Message.KeyReply {
    /** {@link ReplicaStatus#BUILDING_TREE} while the tree is being built; the request should be repeated later. */
    ReplicaStatus status();

    /**
     * @param unchanged whether the root has the hash that was in the request; then there are no hashes
     * @param hashes of the children of each requested node, in the same order
     * @param purgedFence the fence of the answering node's last purge of tombstones, by which the other one notices if
     *     it has missed a purge. It may then hold deleted values whose tombstones are gone, and must not spread them
     */
    record TreeHashes(long id, ReplicaStatus status, boolean unchanged, List<Long> hashes, PurgeFence purgedFence)
            implements TreeReply {
        public TreeHashes {
            hashes = List.copyOf(hashes);
        }

        /** A reply that names no purge, such as a refusal. */
        public TreeHashes(long id, ReplicaStatus status, boolean unchanged, List<Long> hashes) {
            this(id, status, unchanged, hashes, PurgeFence.NONE);
        }
    }

    /**
     * @param leaves in the requested order. An answer has a limited number of keys, so missing ones at the end must be
     *     requested again
     */
    record LeafDigests(long id, ReplicaStatus status, List<Message.Leaf> leaves) implements TreeReply {
        public LeafDigests {
            leaves = List.copyOf(leaves);
        }
    }
}
