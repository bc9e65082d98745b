package dev.gramme.protocol.backup.chain;

import dev.gramme.protocol.backup.restore.StateKind;
import dev.gramme.protocol.message.Message;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the next file of a chain. The backup shows it every key in the leaves that may have changed, with its
 * digests or its state. A state of these leaves that does not turn up was overwritten or purged, and is removed.
 */
public final class Increment {
    /**
     * The numbers describe the whole chain, including the new file.
     *
     * @param changes in the order of buckets; empty if nothing has changed
     */
    public record Result(List<IndexChanges> changes, ChainPolicy.Link link, long states, long values, long root) {}

    private final StateIndex before;
    private final StateIndex added = new StateIndex();
    private final int partitions;

    /** @param before can be used for another attempt, unless this one is {@linkplain #finish finished} */
    public Increment(StateIndex before, int partitions) {
        this.before = before;
        this.partitions = partitions;
        before.clearTicks();
    }

    /** Keeps the chain's state of a key if all its copies have that digest. Otherwise the state must be offered. */
    public boolean keepIfUnchanged(List<Message.KeyState> copies) {
        Message.KeyState first = copies.getFirst();
        return copies.stream().allMatch(copy -> copy.digest() == first.digest()) && before.tickOff(first, partitions);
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

    /** Forgets which keys were unchanged, because all their states will be offered after all. */
    public void forgetDigests() {
        before.clearTicks();
    }

    /** @param leaves those whose keys were all shown; empty for the whole partition */
    public Result finish(BitSet leaves, int merges) {
        Map<StateKind, IndexChanges> changes = new LinkedHashMap<>();
        before.forEachOpen(gone -> {
            if (leaves.isEmpty() || leaves.get(gone.leaf())) {
                changes.computeIfAbsent(gone.kind(), IndexChanges::new).remove(gone);
                before.remove(gone.leaf(), gone.hash());
            }
        });
        added.forEachOpen(entry ->
                changes.computeIfAbsent(entry.kind(), IndexChanges::new).add(entry));
        return new Result(
                changes.values().stream()
                        .sorted(Comparator.comparing(IndexChanges::bucket))
                        .toList(),
                new ChainPolicy.Link(merges, added.bytes(), before.bytes() + added.bytes()),
                before.stateCount() + added.stateCount(),
                before.valueCount() + added.valueCount(),
                before.rootWith(added));
    }
}
