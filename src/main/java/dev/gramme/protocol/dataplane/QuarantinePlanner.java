package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.tombstone.PurgeStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Plans the log entries with which a node discards outdated data of a partition. A node whose disk has missed a purge,
 * for example because it was restored from a snapshot, may hold values that were deleted since. It moves the
 * partition's data to quarantine and drops the hints. Only versions that it has written since it started are known to
 * be fresh, and this class picks them out for {@link LocalPurgeStore}.
 *
 * <p>A log entry is written atomically. Each is small enough for the queue of a busy log. A larger one might be
 * refused again and again, and the outdated data would stay in use.
 *
 * <p>To <em>mint</em> a version is to create it as its coordinator.
 */
final class QuarantinePlanner {
    private static final System.Logger LOG = System.getLogger(QuarantinePlanner.class.getName());

    /**
     * Most mutations of one log entry for states, and as many for hints: each an eighth of what may wait for the log
     * by default.
     */
    static final int MAX_MUTATIONS = 4_096;

    /** A search that nobody has asked about for this long gives way to another one. */
    private static final int ABANDONED_MILLIS = 5_000;

    /** Hints read at first; each further read asks for twice as many. */
    private static final int FIRST_HINTS = 256;

    private final Replica replica;
    private final ReplicaStore store;
    private final Hints hints;
    private final long maxBytes;

    /** One partition is searched at a time, which bounds the memory and the reads. */
    private @Nullable MintedKeySearch search;

    private long abandonedNanos;

    /** @param maxBytes of the states that one log entry keeps, and as many of hints */
    QuarantinePlanner(Replica replica, ReplicaStore store, Hints hints, long maxBytes) {
        this.replica = replica;
        this.store = store;
        this.hints = hints;
        this.maxBytes = maxBytes;
    }

    /** Mutations up to both bounds. The first one always fits, however large it is. */
    private final class BoundedMutations {
        final List<Mutation> mutations = new ArrayList<>();
        private long bytes;

        /** Returns whether there was room. */
        boolean add(Mutation mutation, Key key, VersionSet state) {
            bytes += key.sizeBytes() + StateCodec.sizeHint(state);
            boolean room = mutations.isEmpty() || (bytes <= maxBytes && mutations.size() < MAX_MUTATIONS);
            if (room) {
                mutations.add(mutation);
            }
            return room;
        }
    }

    /**
     * Takes a step of the search, and returns whether it has ended. A failure ends it too, and {@link
     * #mintedInThisBoot} then returns null. See {@link PurgeStore#findOwnVersions}.
     */
    boolean findMinted(int partition, EventContext event) {
        MintedKeySearch current = search;
        if (current == null || event.nanos() - abandonedNanos >= 0) {
            current = new MintedKeySearch(
                    partition, event.cluster().view().ring().partitions(), replica, store, maxBytes);
            search = current;
            replica.stateView().watchWrites(current::written);
        } else if (current.partition != partition) {
            return false;
        }
        abandonedNanos = event.nanosIn(ABANDONED_MILLIS);
        try {
            return current.advance(event);
        } catch (UnreadableException e) {
            // The store itself reports what is broken.
            endSearch();
            return true;
        }
    }

    boolean isSearching(int partition) {
        return search != null && search.partition == partition;
    }

    private void endSearch() {
        search = null;
        replica.stateView().watchWrites(set -> {});
    }

    /**
     * Ends the search, and returns the mutations that write back, after the quarantine, the versions that this process
     * has minted: as many as fit into one log entry. Null if the store can't be read. See
     * {@link PurgeStore#ownVersionsToKeep}.
     */
    @Nullable
    List<Mutation> mintedInThisBoot(int partition) {
        MintedKeySearch ended = search;
        if (ended == null || ended.partition != partition) {
            return null;
        }
        endSearch();
        BoundedMutations kept = new BoundedMutations();
        try {
            for (Key key : ended.keys()) {
                VersionSet minted = replica.mintedInThisBoot(key, store.read(partition, key));
                if (!minted.isEmpty() && !kept.add(new Mutation.SetState(partition, key, minted), key, minted)) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "partition {0} goes to quarantine, and this node wrote more than {1} keys or {2} bytes"
                                    + " of it since its start: the rest of these writes is in the quarantine too",
                            partition,
                            MAX_MUTATIONS,
                            maxBytes);
                    break;
                }
            }
            return kept.mutations;
        } catch (StoreBrokenException e) {
            // The store itself reports what is broken.
            return null;
        }
    }

    /**
     * Returns the mutations that drop the partition's outdated hints, and whether these are all that are needed. See
     * {@link PurgeStore#hintDrops}.
     *
     * @param fence a hint with a state of its own stays if it is known to be no older than this fence
     * @param keepsMinted whether older hints keep the versions that this process has minted
     */
    PurgeStore.HintDrops withoutHints(int partition, PurgeFence fence, boolean keepsMinted) {
        BoundedMutations drops = new BoundedMutations();
        // A hint whose drop is not durable yet is not listed below, but a crash would bring it back.
        boolean all = !hints.mayReappear(partition);
        for (NodeId owner : hints.counts().keySet()) {
            try {
                if (!dropHints(owner, partition, fence, keepsMinted, drops)) {
                    return new PurgeStore.HintDrops(drops.mutations, false);
                }
            } catch (UnreadableException e) {
                // The store itself reports what is broken. The caller tries again.
                return new PurgeStore.HintDrops(drops.mutations, false);
            }
        }
        return new PurgeStore.HintDrops(drops.mutations, all);
    }

    /** Returns whether there was room for all hints of this owner. */
    private boolean dropHints(
            NodeId owner, int partition, PurgeFence fence, boolean keepsMinted, BoundedMutations drops) {
        int seen = 0;
        // A read of hints can't continue where the last one ended, so it begins again with a higher limit.
        for (int limit = FIRST_HINTS; ; limit *= 2) {
            List<Hints.Hint> kept = hints.first(owner, partition, limit);
            for (Hints.Hint hint : kept.subList(seen, kept.size())) {
                // A hint without a state points to this node's own replica, which is the outdated data, so it is always
                // dropped. Any other could bring a deleted value back, and stays only if it is newer than the purge, or
                // holds nothing but minted versions.
                boolean isReference = hint.state().isEmpty();
                boolean isFresh = !isReference && replica.isHintFenceAtLeast(hint.key(), fence);
                VersionSet retained =
                        keepsMinted ? replica.mintedInThisBoot(hint.key(), hint.state()) : VersionSet.EMPTY;
                boolean isDropped = isReference || (!isFresh && !retained.equals(hint.state()));
                if (isDropped && !drops.add(drop(hint, retained), hint.key(), retained)) {
                    return false;
                }
            }
            if (kept.size() < limit) {
                return true;
            }
            seen = kept.size();
        }
    }

    private static Mutation drop(Hints.Hint hint, VersionSet retained) {
        return retained.isEmpty()
                ? new Mutation.DropHint(hint.partition(), hint.key(), hint.owner())
                : new Mutation.SetHint(hint.partition(), hint.key(), hint.owner(), retained);
    }
}
