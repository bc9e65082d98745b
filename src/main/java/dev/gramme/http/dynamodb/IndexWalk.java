package dev.gramme.http.dynamodb;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.TableIndex;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.Entries;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads items in the order of a secondary index, for an eventually consistent Query or Scan.
 *
 * <p>A {@link Page} calls {@link #next} until it is full. The walk lists some entries and reads their items, except
 * where an entry holds {@linkplain dev.gramme.protocol.index.Projections all that the request needs}. Indexes are
 * updated asynchronously, and an item that no longer matches its entry is skipped. The items that this node has just
 * written are always read, and their entries are merged in from {@link RecentEntries}.
 */
final class IndexWalk implements Walk {
    private static final int READS_AT_ONCE = 16;

    private final ItemStore items;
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
    IndexWalk(
            ItemStore items,
            StoredTable stored,
            TableIndex index,
            ListPosition from,
            Predicate<Item> asked,
            boolean needsItems) {
        this.usesProjections = index.projected() != null && !needsItems;
        this.asked = asked;
        this.items = items;
        this.beganNanos = items.recentEntries().nowNanos();
        this.stored = stored;
        this.index = index;
        this.position = from;
        this.unread = new TreeMap<>(Comparator.comparingInt(this::partitionOf)
                .thenComparing(Key::fullName, from.range().order()));
    }

    private int partitionOf(Key entry) {
        return entry.token().partition(stored.partitions());
    }

    @Override
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        return unread.isEmpty() ? list(wanted, memory).chain(() -> read(wanted, memory)) : read(wanted, memory);
    }

    private Uni<Stream<Item>> read(int wanted, Reservation memory) {
        if (unread.isEmpty()) {
            return Uni.createFrom().item(Stream.empty());
        }
        // Only the first read must succeed. The others are in advance: they share a limited amount of memory, and are
        // repeated in a later step if it runs out.
        Reservation ahead = memory.part(ReadWindow.MAX_BYTES);
        List<Uni<Optional<Bytes>>> reads = new ArrayList<>();
        int readsLeft = window.size(READS_AT_ONCE);
        for (Map.Entry<Key, Bytes> entry : unread.entrySet()) {
            if (reads.size() == wanted || readsLeft == 0) {
                break;
            }
            Key item = Entries.valueOf(entry.getKey(), stored.partitions());
            if (!entry.getValue().isEmpty() && !items.recentEntries().contains(item)) {
                reads.add(Uni.createFrom().item(Optional.of(entry.getValue())));
                continue;
            }
            readsLeft--;
            boolean isFirst = reads.isEmpty();
            reads.add(items.read(stored, item, false, isFirst ? memory : ahead)
                    .map(Optional::of)
                    .onFailure(failure -> !isFirst && BodyMemory.isExhausted(failure))
                    .recoverWithItem(Optional.empty()));
        }
        return Uni.join().all(reads).andFailFast().map(found -> take(found, memory));
    }

    /** @param found the items of the first unread entries; empty where memory ran out, so the next step begins there */
    private Stream<Item> take(List<Optional<Bytes>> found, Reservation memory) {
        Map<Key, Bytes> byEntry = new LinkedHashMap<>();
        found.stream().flatMap(Optional::stream).forEach(json -> window.ended(json.size()));
        found.stream()
                .takeWhile(Optional::isPresent)
                .forEach(json -> byEntry.put(unread.pollFirstEntry().getKey(), json.orElseThrow()));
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
        items.recentEntries().outdated(entry, beganNanos);
        return null;
    }

    private Uni<?> list(int wanted, Reservation memory) {
        ListPosition from = position;
        List<Key> recent = items.recentEntries().in(from.range(), stored.partitions());
        return items.list(stored, from.withPages(wanted, usesProjections), false, memory)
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
