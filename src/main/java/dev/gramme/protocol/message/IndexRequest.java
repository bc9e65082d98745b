package dev.gramme.protocol.message;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * Entries of secondary indexes, for a node that owns the partitions of all items. They may belong to several of its
 * loops. Each loop answers its items with an {@link IndexReply}. A node sends these requests to itself too.
 *
 * @param rings names the sender's rings. A node with other rings refuses all items
 */
public record IndexRequest(long id, long rings, List<Item> items) implements Message {
    /**
     * @param number by which the answer names the item
     * @param partition of the entry; if {@code state} is empty, of the entry's value
     * @param state to merge into that of the entry; empty to ask whether the value still has this entry
     * @param fence as the receiver has last named it for this partition; 0 if it has not
     */
    public record Item(int number, int partition, Key entry, VersionSet state, long fence) {}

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
