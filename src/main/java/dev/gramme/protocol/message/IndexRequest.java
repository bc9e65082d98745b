package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * Carries updates of secondary indexes. A node that stores a value sends the changed entries to their owners in these
 * requests, even if it is one of them.
 *
 * <p>The receiver owns the partitions of all items. Each of its data loops answers its items with an
 * {@link IndexReply}.
 *
 * @param rings a hash of the sender's current and proposed ring. A node with other rings refuses all items
 */
public record IndexRequest(long id, long rings, List<Item> items) implements Message {
    /**
     * An update of one entry or, if {@code state} is empty, a request to check the entry against its value.
     *
     * @param number by which the answer names the item
     * @param partition of the entry; if {@code state} is empty, of the entry's value
     * @param state says whether the entry is present, and since when; the receiver merges it into its own
     * @param fence the purged fence of this partition, as the receiver has last named it; {@link PurgeFence#NONE} if it
     *     has not. It shows that the item is no delayed duplicate from before that purge
     */
    public record Item(int number, int partition, Key entry, VersionSet state, PurgeFence fence) {
        /** The size of the entry's name and value. */
        public int sizeBytes() {
            return entry.sizeBytes()
                    + (state.latestValue() instanceof Version value
                            ? value.content().value().size()
                            : 0);
        }
    }

    /** Returns the part of the request for each loop, by the number of the loop. */
    public SortedMap<Integer, IndexRequest> byLoop(IntUnaryOperator loopOfPartition) {
        SortedMap<Integer, IndexRequest> parts = new TreeMap<>();
        for (Item item : items) {
            parts.computeIfAbsent(
                            loopOfPartition.applyAsInt(item.partition),
                            loop -> new IndexRequest(id, rings, new ArrayList<>()))
                    .items
                    .add(item);
        }
        return parts;
    }
}
