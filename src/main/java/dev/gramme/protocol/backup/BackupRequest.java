package dev.gramme.protocol.backup;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup's request to one node for one page of a partition. A backup reads each partition page by page, in key order.
 * An incremental one first compares the partition's Merkle tree with that of an earlier backup, and can then ask only
 * for the keys under the leaves that differ.
 *
 * @param partition 0 to Q - 1
 * @param section what to read: the keys with their values or with hashes of them, the Merkle tree, or the hints
 * @param leaves the ranges of Merkle leaves whose keys are wanted, in order; empty for all keys
 * @param only narrows the page to some kinds of keys, or to the tokens whose digests have changed since an earlier
 *     backup. Such a scan reads whole states and ignores {@code leaves}, so this must be {@code ALL} unless states are
 *     wanted and {@code leaves} is empty
 * @param after the last key of the page before; null for the first page
 */
public record BackupRequest(
        int partition,
        BackupSection section,
        List<Message.LeafRange> leaves,
        KeyFilter only,
        @Nullable Key after) {
    public BackupRequest {
        leaves = List.copyOf(leaves);
    }

    public BackupRequest(int partition, BackupSection section, List<Message.LeafRange> leaves, @Nullable Key after) {
        this(partition, section, leaves, KeyFilter.Kind.ALL, after);
    }

    /** Asks for a page of the whole partition. */
    public BackupRequest(int partition, BackupSection section, @Nullable Key after) {
        this(partition, section, List.of(), after);
    }
}
