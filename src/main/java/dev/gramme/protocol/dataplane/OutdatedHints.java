package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.tombstone.PurgeStore.HintDrops;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the hints that a node must drop because it has missed a purge, and they could bring deleted values back. It
 * holds one page of keys and at most one hint's state in memory, however many hints there are.
 */
final class OutdatedHints {
    /** The most drops in one log entry: an eighth of the mutations that may wait for the log by default. */
    static final int MAX_DROPS = 4_096;

    /** The most bytes of keys in one log entry. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int PAGE_KEYS = 256;

    private final Replica replica;
    private final Hints hints;

    OutdatedHints(Replica replica, Hints hints) {
        this.replica = replica;
        this.hints = hints;
    }

    /** Returns the drops for one log entry. Hints stay if they are known to be no older than {@code fence}. */
    HintDrops drops(int partition, PurgeFence fence) {
        Drops drops = new Drops();
        try {
            boolean fits = hints.counts().keySet().stream().allMatch(owner -> collect(owner, partition, fence, drops));
            // A hint whose drop is not durable yet is no longer listed, but a crash would bring it back.
            return new HintDrops(drops.mutations, fits && !hints.mayReappear(partition));
        } catch (UnreadableException alreadyReported) {
            return new HintDrops(drops.mutations, /* complete= */ false);
        }
    }

    /** Returns whether there was room for all outdated hints of this owner. */
    private boolean collect(NodeId owner, int partition, PurgeFence fence, Drops drops) {
        List<Key> page = hints.keys(owner, partition, /* after= */ null, PAGE_KEYS);
        while (!page.isEmpty()) {
            for (Key key : page) {
                if (!isRecent(owner, partition, key, fence)
                        && !drops.add(new Mutation.DropHint(partition, key, owner))) {
                    return false;
                }
            }
            page = hints.keys(owner, partition, page.getLast(), PAGE_KEYS);
        }
        return true;
    }

    /** A hint without a state is never recent, because it points to the replica that goes to quarantine. */
    private boolean isRecent(NodeId owner, int partition, Key key, PurgeFence fence) {
        return replica.isHintFenceAtLeast(key, fence)
                && hints.read(partition, key, owner) instanceof VersionSet state
                && !state.isEmpty();
    }

    private final class Drops {
        final List<Mutation> mutations = new ArrayList<>();
        private long bytes;

        /** Returns whether there was room. */
        boolean add(Mutation.DropHint drop) {
            bytes += drop.key().sizeBytes();
            return bytes <= MAX_BYTES && mutations.size() < MAX_DROPS && mutations.add(drop);
        }
    }
}
