package dev.gramme.tools.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.chain.Increment;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.backup.chain.ChainWriter;
import dev.gramme.tools.backup.source.BackupSource;
import dev.gramme.tools.backup.source.UnavailableException;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Set;

/**
 * Fetches what has changed in a partition since some point of its chain. It narrows the search from the Merkle leaves
 * to the digests in those that differ, and then to the changed keys. A step is left out if it would cost more than it
 * saves. However much is fetched, the {@link Increment} stores only the changes.
 */
final class PartitionChanges {
    /** If more differ, one scan of the partition is cheaper. */
    private static final int MAX_LEAVES = MerkleTree.LEAVES / 4;
    /** For a smaller partition, comparing the leaves costs about as much as reading all of it. */
    private static final long LEAST_BYTES = 64 << 10;
    /** In a smaller partition, the states of a leaf cost little more than their digests. */
    static final long LEAST_BYTES_FOR_DIGESTS = 2 << 20;
    /** Looking up a key costs a node about as much as scanning so many bytes. */
    private static final int LOOKUP_BYTES = 2 << 10;

    private static final int MAX_LOOKUPS = 500_000;
    private static final long LARGE_BYTES = 256 << 10;

    private final int partition;
    private final int partitions;
    private final StateIndex index;
    /** Those in which an owner differs from the index, or for which there are hints; empty for all. */
    private final BitSet leaves;

    /** @param toRead one of each group of owners that hold the same */
    PartitionChanges(int partition, int partitions, StateIndex index, List<BackupSource> toRead, Set<Key> hinted) {
        this.partition = partition;
        this.partitions = partitions;
        this.index = index;
        this.leaves = index.bytes() >= LEAST_BYTES ? changedLeaves(toRead, hinted) : new BitSet();
    }

    private BitSet changedLeaves(List<BackupSource> toRead, Set<Key> hinted) {
        BitSet changed = new BitSet();
        hinted.forEach(key -> changed.set(MerkleTree.leafOf(key.token(), partitions)));
        try {
            for (BackupSource owner : toRead) {
                changed.or(index.differing(owner.leaves(partition)));
            }
        } catch (UnavailableException seenAgain) {
            // Reading the whole partition will report the error.
            return new BitSet();
        }
        return changed.cardinality() <= MAX_LEAVES ? changed : new BitSet();
    }

    /** Whether the fetch counts against {@code --concurrency}, because its upload may need much memory. */
    boolean isLarge() {
        return leaves.isEmpty() || index.bytes() / MerkleTree.LEAVES * leaves.cardinality() > LARGE_BYTES;
    }

    /** Writes the changed states. After a failure, it can be called again with other owners and another writer. */
    Increment.Result fetch(OwnersMerge owners, ChainWriter writer, int merges)
            throws UnavailableException, IOException {
        Increment increment = new Increment(index, partitions);
        for (KeyFilter filter : filters(owners, increment)) {
            BitSet within = filter == KeyFilter.Kind.ALL ? leaves : new BitSet();
            owners.read(filter, owner -> owner.states(partition, within, filter), replicas -> {
                Message.KeyState merged = Increment.merged(replicas);
                if (increment.offer(merged)) {
                    writer.add(merged);
                }
                return true;
            });
        }
        return increment.finish(leaves, merges, writer::addIndex);
    }

    /** Returns the filters that together cover all keys that may have changed. */
    private List<KeyFilter> filters(OwnersMerge owners, Increment increment) throws UnavailableException, IOException {
        if (index.bytes() >= LEAST_BYTES_FOR_DIGESTS) {
            long mostLookups = Math.min(MAX_LOOKUPS, index.bytes() / LOOKUP_BYTES);
            owners.read(KeyFilter.Kind.ALL, owner -> owner.digests(partition, leaves), replicas -> {
                increment.compare(replicas);
                return increment.changedTokenCount() <= mostLookups;
            });
            if (increment.changedTokenCount() <= mostLookups) {
                return increment.changedKeys();
            }
            increment.forgetDigests();
        }
        return leaves.isEmpty() ? List.of(KeyFilter.Kind.PLAIN, KeyFilter.Kind.RECORDS) : List.of(KeyFilter.Kind.ALL);
    }
}
