package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.PolledLoad;
import dev.gramme.protocol.core.reads.PolledPage;
import dev.gramme.protocol.replica.MintedKeys;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of one partition that hold versions which this process has minted (created as their
 * coordinator). The {@link QuarantinePlanner} keeps them when it sets the rest of the partition aside.
 *
 * <p>Another thread reads the {@linkplain MintedKeys ranges of tokens} in which there may be such keys, page by page.
 * Keys that are written meanwhile are noted as they come. The search ends early when it has found more than can be
 * kept.
 */
final class MintedKeySearch {
    private static final int PAGE_BYTES = 1 << 20;

    /** Each range costs a block of each SSTable, however few keys it has. */
    private static final int PAGE_RANGES = 64;

    /** @param last the position behind which the search continues; null at its end */
    private record Page(
            List<ReplicaStore.Entry> entries, @Nullable Key last) {}

    final int partition;

    private final int partitions;
    private final Replica replica;
    private final ReplicaStore store;
    private final long maxBytes;
    private final PolledPage<Page> page = new PolledPage<>(BackgroundWork.PURGES);
    private final PolledLoad load = new PolledLoad(BackgroundWork.PURGES);
    private final SortedSet<Key> found = new TreeSet<>();
    private final SortedSet<Key> writtenMeanwhile = new TreeSet<>();
    private long foundBytes;
    private @Nullable Key last;
    private boolean isAtEnd;
    private boolean isLoaded;

    /** @param maxBytes of the states that can be kept */
    MintedKeySearch(int partition, int partitions, Replica replica, ReplicaStore store, long maxBytes) {
        this.partition = partition;
        this.partitions = partitions;
        this.replica = replica;
        this.store = store;
        this.maxBytes = maxBytes;
    }

    /** Notes a write, whose key the search may have passed already. One key more than can be kept is enough. */
    void written(Mutation.SetState set) {
        if (set.partition() == partition
                && writtenMeanwhile.size() <= QuarantinePlanner.MAX_MUTATIONS
                && !replica.mintedInThisBoot(set.key(), set.state()).isEmpty()) {
            writtenMeanwhile.add(set.key());
        }
    }

    /**
     * Takes the page that has been read, or begins to read one. Returns whether all keys are found and in memory.
     *
     * @throws UnreadableException if the partition can't be read
     */
    boolean advance(EventContext event) {
        if (!isAtEnd) {
            Key after = last;
            List<MintedKeys.Range> ranges = replica.mintedKeys().ranges(partition, partitions, after, PAGE_RANGES);
            if (ranges.isEmpty()) {
                isAtEnd = true;
            } else if (page.poll(partition, () -> read(ranges, after), event) instanceof Page next) {
                take(next);
            }
        }
        isLoaded = isLoaded || (isAtEnd && (found.isEmpty() || load.poll(List.copyOf(found), event)));
        return isLoaded;
    }

    /** Runs on any thread. */
    private Page read(List<MintedKeys.Range> ranges, @Nullable Key after) {
        List<ReplicaStore.Entry> entries = new ArrayList<>();
        int left = PAGE_BYTES;
        for (MintedKeys.Range range : ranges) {
            Key from = after != null && after.compareTo(range.start()) > 0 ? after : range.start();
            ReplicaStore.Page part = store.scan(partition, from, range.end(), left, ReplicaStore.LEAST_ENTRY_BYTES);
            for (ReplicaStore.Entry entry : part.entries()) {
                entries.add(entry);
                left -= Math.max(ReplicaStore.LEAST_ENTRY_BYTES, StateCodec.sizeHint(entry.state()));
            }
            if (!part.entries().isEmpty() && (!part.complete() || left <= 0)) {
                return new Page(entries, entries.getLast().key());
            }
        }
        // Fewer ranges than were asked for are the last ones.
        return new Page(
                entries, ranges.size() < PAGE_RANGES ? null : ranges.getLast().end());
    }

    private void take(Page next) {
        last = next.last;
        isAtEnd = last == null;
        for (ReplicaStore.Entry entry : next.entries) {
            VersionSet minted = replica.mintedInThisBoot(entry.key(), entry.state());
            if (!minted.isEmpty()) {
                found.add(entry.key());
                foundBytes += entry.key().sizeBytes() + StateCodec.sizeHint(minted);
                // Stop at one key more than can be kept, so that the planner notices the overflow and warns. The first
                // key is kept however large it is, so it alone is no overflow.
                if (found.size() > QuarantinePlanner.MAX_MUTATIONS || (found.size() > 1 && foundBytes > maxBytes)) {
                    isAtEnd = true;
                    return;
                }
            }
        }
    }

    /** The keys that may hold minted versions. Their states may have changed since they were found. */
    SortedSet<Key> keys() {
        SortedSet<Key> all = new TreeSet<>(found);
        all.addAll(writtenMeanwhile);
        return all;
    }
}
