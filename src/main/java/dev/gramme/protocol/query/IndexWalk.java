package dev.gramme.protocol.query;

import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.protocol.paging.ReadAhead;
import dev.gramme.protocol.paging.ReadFailedException;
import dev.gramme.protocol.paging.Reading;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads items in the order of a secondary index, for an eventually consistent Query or Scan.
 *
 * <p>The walk lists some entries and reads their items, except where an entry holds
 * {@linkplain dev.gramme.protocol.index.Projections all that the request needs}. Indexes are updated asynchronously,
 * and an item that no longer matches its entry is skipped. The items that this node has just written are always read,
 * and their entries are merged in from {@link RecentlyIndexed}.
 */
final class IndexWalk implements Walk {
    private static final int READS_AT_ONCE = 16;

    private final TableReader items;
    private final StoredTable stored;
    private final TableIndex index;
    private final Predicate<Item> asked;
    private final boolean usesProjections;
    private final long beganNanos;

    /** Allows few reads at a time at first, and more if the items turn out to be small. */
    private final ReadWindow window = new ReadWindow();

    /** The listed entries whose items are still to come, in order, each with its projection or with no bytes. */
    private final NavigableMap<Key, Bytes> unread;

    private ListPosition position;

    /**
     * @param asked the query's key condition. It is checked on each item again, because the index stores some different
     *     values under the same key, such as the strings "1" and "1.0"
     * @param needsItems whether the request wants attributes that the index does not project
     */
    IndexWalk(TableReader items, TableIndex index, ListPosition from, Predicate<Item> asked, boolean needsItems) {
        this.usesProjections = index.projected() != null && !needsItems;
        this.asked = asked;
        this.items = items;
        this.beganNanos = items.clock().getAsLong();
        this.stored = items.stored();
        this.index = index;
        this.position = from;
        this.unread = new TreeMap<>(Comparator.comparingInt(this::partitionOf)
                .thenComparing(Key::fullName, from.range().order()));
    }

    private int partitionOf(Key entry) {
        return entry.token().partition(stored.partitions());
    }

    @Override
    public Reading<Stream<Item>> next(int wanted, Reservation memory) {
        return unread.isEmpty() ? list(wanted, memory).chain(listed -> read(wanted, memory)) : read(wanted, memory);
    }

    private Reading<Stream<Item>> read(int wanted, Reservation memory) {
        if (unread.isEmpty()) {
            return Reading.of(Stream.empty());
        }
        ReadAhead<Bytes> reads = new ReadAhead<>(memory, ReadFailedException::isLackOfMemory);
        int readsLeft = window.size(READS_AT_ONCE);
        for (Map.Entry<Key, Bytes> entry : unread.entrySet()) {
            if (reads.size() == wanted || readsLeft == 0) {
                break;
            }
            Key item = Entries.valueOf(entry.getKey(), stored.partitions());
            // The entry's projection saves the read, unless this node has just written the item: the projection may
            // then be the old one, and the client would not see its own write.
            if (!entry.getValue().isEmpty() && !items.recent().contains(item)) {
                window.ended(entry.getValue().size());
                reads.addKnown(entry.getValue());
                continue;
            }
            readsLeft--;
            reads.add(charged -> items.readIndexed(item, charged).invoke(json -> window.ended(json.size())));
        }
        return reads.results().map(found -> take(found, memory));
    }

    /** @param found the items of the first unread entries */
    private Stream<Item> take(List<Bytes> found, Reservation memory) {
        Map<Key, Bytes> byEntry = new LinkedHashMap<>();
        found.forEach(json -> byEntry.put(unread.pollFirstEntry().getKey(), json));
        StoredTable.reserveToDecode(byEntry.values().stream(), memory);
        return byEntry.entrySet().stream()
                .flatMap(each -> Stream.ofNullable(itemIfMatching(each.getKey(), each.getValue())))
                .filter(asked);
    }

    private @Nullable Item itemIfMatching(Key entry, Bytes json) {
        Item item = stored.table().itemIn(json);
        if (item != null && Objects.equals(entry, stored.entryOf(item, index))) {
            return item;
        }
        // The item was deleted or changed, and no longer has this entry. Skip it, and keep later queries from merging
        // the entry in again.
        items.recent().outdated(entry, beganNanos);
        return null;
    }

    private Reading<?> list(int wanted, Reservation memory) {
        ListPosition from = position;
        List<Key> recent = items.recent().in(from.range(), stored.partitions());
        return items.list(from.withPages(wanted, usesProjections), /* isConsistent= */ false, memory)
                .invoke(listing -> {
                    position = listing.position();
                    listing.entries()
                            .forEach(entry -> unread.put(
                                    Key.of(from.range().bucket(), entry.name(), stored.partitions()),
                                    entry.value() == null
                                            ? Bytes.EMPTY
                                            : entry.value().latestValue()));
                    // Adds the recent entries that lie in the stretch of the index that this listing has just covered.
                    recent.stream()
                            .filter(entry -> from.isYetToList(partitionOf(entry), entry.fullName())
                                    && !position.isYetToList(partitionOf(entry), entry.fullName()))
                            .forEach(entry -> unread.put(entry, Bytes.EMPTY));
                });
    }

    @Override
    public boolean isOver() {
        return unread.isEmpty() && position.isAtEnd();
    }
}
