package dev.gramme.protocol.backup.chain;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Computes the next file of a chain. The backup shows it every key in the leaves that may have changed, with its
 * digests or its state. A state of these leaves that does not turn up was overwritten or purged, and is removed.
 */
public final class Increment {
    /** The numbers describe the whole chain, including the new file. */
    public record Result(ChainPolicy.Link link, long states, long values, long root) {}

    /** The changes to the index are handed out in pieces of this size, so that none grows with the partition. */
    public static final int PIECE_BYTES = 1 << 20;

    /** The average size of an encoded change. */
    private static final int CHANGE_BYTES = 10;

    private final StateIndex before;
    private final StateIndex added;
    private final int partitions;

    private final Map<StateKind, IndexChanges> piece = new LinkedHashMap<>();
    private int changesInPiece;

    /** The first 64 bits of each, as a {@link KeyFilter} has them. */
    private final List<Long> changedTokens = new ArrayList<>();

    /** The kept states of the token that was compared last. A key shares its token with its lock. */
    private final List<Message.KeyState> keptOfToken = new ArrayList<>();

    /**
     * @param before the states of the chain so far. Those that turn up are ticked off in it, and nothing else changes,
     *     so it can be used for another attempt
     */
    public Increment(StateIndex before, int partitions) {
        this.before = before;
        this.added = before.another();
        this.partitions = partitions;
        before.clearTicks();
    }

    /**
     * Takes the digests of a key's copies, in the order of the ring, and keeps the chain's state if they all match it.
     * Otherwise all keys with its token must be {@linkplain #changedKeys fetched} and offered. None of those is kept,
     * because it may change before the fetch, and the chain would then have both states.
     */
    public void compare(List<Message.KeyState> replicas) {
        Message.KeyState first = replicas.getFirst();
        long token = first.key().token().high();
        if (!changedTokens.isEmpty() && changedTokens.getLast() == token) {
            return;
        }
        keptOfToken.removeIf(kept -> kept.key().token().high() != token);
        if (replicas.stream().allMatch(replica -> replica.digest() == first.digest())
                && before.tickOff(first, partitions)) {
            keptOfToken.add(first);
        } else {
            changedTokens.add(token);
            keptOfToken.forEach(kept -> before.clearTick(kept, partitions));
        }
    }

    /** The number of lookups that {@link #changedKeys} takes. */
    public int changedTokenCount() {
        return changedTokens.size();
    }

    /** Returns the filters that together cover the keys which {@link #compare} has not kept. */
    public List<KeyFilter> changedKeys() {
        return changedTokens.stream()
                .gather(Gatherers.windowFixed(KeyFilter.MAX_TOKENS))
                .<KeyFilter>map(KeyFilter.Tokens::new)
                .toList();
    }

    /** Merges the states of a key, as anti-entropy would. */
    public static Message.KeyState merged(List<Message.KeyState> replicas) {
        if (replicas.size() == 1) {
            return replicas.getFirst();
        }
        VersionSet state = replicas.stream()
                .map(Message.KeyState::state)
                .reduce(VersionSet::mergeAndRemember)
                .orElseThrow();
        return new Message.KeyState(replicas.getFirst().key(), StateDigest.of(state), state);
    }

    /** Takes the merged state of a key, and returns whether the new file must store it. */
    public boolean offer(Message.KeyState keyState) {
        if (before.contains(keyState, partitions)) {
            before.tickOff(keyState, partitions);
            return false;
        }
        added.add(StateIndex.Entry.of(keyState, partitions));
        return true;
    }

    /**
     * Undoes {@link #compare}. The digests have shown too many changed keys to fetch one by one, so the backup
     * reads all states after all. A key may have changed since its digest was read, and with its tick the old state
     * would stay in the chain beside the new one.
     */
    public void forgetDigests() {
        before.clearTicks();
    }

    /**
     * @param leaves those whose keys were all shown; empty for the whole partition
     * @param pieces receives the changes to the index, each piece in the order of buckets
     */
    public Result finish(BitSet leaves, int merges, Consumer<List<IndexChanges>> pieces) {
        Totals totals = new Totals(before);
        before.forEachOpen(gone -> {
            // This state has not turned up. That proves it gone only if its leaf was read: the other leaves are
            // unchanged.
            if (leaves.isEmpty() || leaves.get(gone.leaf())) {
                changesOf(gone.kind(), pieces).remove(gone);
                totals.add(gone, -1);
            }
        });
        added.forEachOpen(entry -> {
            changesOf(entry.kind(), pieces).add(entry);
            totals.add(entry, 1);
        });
        endPiece(pieces);
        return new Result(
                new ChainPolicy.Link(merges, added.bytes(), totals.bytes),
                totals.states,
                totals.values,
                totals.tree.root());
    }

    private IndexChanges changesOf(StateKind kind, Consumer<List<IndexChanges>> pieces) {
        if (changesInPiece == PIECE_BYTES / CHANGE_BYTES) {
            endPiece(pieces);
        }
        changesInPiece++;
        return piece.computeIfAbsent(kind, IndexChanges::new);
    }

    private void endPiece(Consumer<List<IndexChanges>> pieces) {
        pieces.accept(piece.values().stream()
                .sorted(Comparator.comparing(IndexChanges::bucket))
                .toList());
        piece.clear();
        changesInPiece = 0;
    }

    /** The sums over the chain's current states. */
    private static final class Totals {
        final MerkleTree tree;
        long states;
        long values;
        long bytes;

        Totals(StateIndex index) {
            tree = new MerkleTree(index.leaves());
            states = index.stateCount();
            values = index.valueCount();
            bytes = index.bytes();
        }

        void add(StateIndex.Entry entry, int sign) {
            tree.add(entry.leaf(), sign * entry.hash());
            states += sign;
            values += entry.kind().hasValue() ? sign : 0;
            bytes += (long) sign * entry.bytes();
        }
    }
}
