package dev.gramme.protocol.backup.restore;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.List;

/**
 * Decides which restored keys of a partition must be read back. A Merkle leaf is a sum over the digests of states,
 * including their values. So if each owner has the backup's sum, each has exactly the backup's states in that leaf, and
 * a read could find nothing else.
 *
 * <p>Anything else in a leaf makes it differ: a lost state, a later write, a key that the backup lacks, an index entry,
 * or the new ballot of a strong key. The keys of such a leaf are read back, and {@link RestoreCheck} judges each.
 */
public final class UnverifiedLeaves {
    private final BitSet leaves = new BitSet();
    /** Q, the number of partitions of the ring. */
    private final int partitions;

    private UnverifiedLeaves(int partitions) {
        this.partitions = partitions;
    }

    public static UnverifiedLeaves all(int partitions) {
        UnverifiedLeaves all = new UnverifiedLeaves(partitions);
        all.leaves.set(0, MerkleTree.LEAVES);
        return all;
    }

    /**
     * Whether the restored states lie in the same leaves as in the backup, so that the two can be compared. They do not
     * with another number of partitions, or in another bucket, which gives the keys other tokens.
     */
    public static boolean areComparable(RestorePlan plan, int backupPartitions, int clusterPartitions) {
        return backupPartitions == clusterPartitions && !plan.movesKeys();
    }

    /**
     * @param backedUp the leaves over the partition's states in the backup
     * @param owners the leaves of the owners that have sent them from an intact replica
     * @param replicas N. If fewer owners have sent their leaves, a silent one may lack states, so all keys are read
     *     back
     */
    public static UnverifiedLeaves of(long[] backedUp, List<long[]> owners, int replicas, int partitions) {
        if (owners.size() < replicas) {
            return all(partitions);
        }
        UnverifiedLeaves differing = new UnverifiedLeaves(partitions);
        for (long[] owner : owners) {
            for (int leaf = 0; leaf < MerkleTree.LEAVES; leaf++) {
                // 0 means that the backup has no key in the leaf, so there is nothing to read back, whatever the owner
                // has.
                if (backedUp[leaf] != 0 && owner[leaf] != backedUp[leaf]) {
                    differing.leaves.set(leaf);
                }
            }
        }
        return differing;
    }

    /** Whether any leaf from {@code first} to {@code last} is unverified. */
    public boolean hasAnyIn(int first, int last) {
        int next = leaves.nextSetBit(first);
        return next >= 0 && next <= last;
    }

    /** Returns the states of a page of the backup that must be read back. */
    public List<Message.KeyState> select(List<Message.KeyState> page) {
        return page.stream().filter(each -> contains(each.key())).toList();
    }

    private boolean contains(Key key) {
        return leaves.get(MerkleTree.leafOf(key.token(), partitions));
    }
}
