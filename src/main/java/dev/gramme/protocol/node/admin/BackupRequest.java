package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.Key;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup asks a node for one page.
 *
 * @param partition 0 to Q - 1
 * @param leaves of the partition's Merkle tree whose keys are wanted, in order; empty for all keys
 * @param after the last key of the page before; null for the first page
 */
public record BackupRequest(
        int partition,
        BackupSection section,
        List<Message.LeafRange> leaves,
        @Nullable Key after) {
    public BackupRequest {
        leaves = List.copyOf(leaves);
    }

    /** Asks for a page of the whole partition. */
    public BackupRequest(int partition, BackupSection section, @Nullable Key after) {
        this(partition, section, List.of(), after);
    }
}
