package dev.gramme.http.dynamodb;

import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.expression.Condition;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.TableIndex;
import dev.gramme.protocol.index.Entries;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Goes through the entries of an index, and returns the items that still have them. */
final class IndexWalk implements Walk {
    private static final int READS_AT_ONCE = 16;

    private final ItemStore items;
    private final StoredTable stored;
    private final TableIndex index;
    private final Condition asked;
    private final ReadWindow window = new ReadWindow();

    /** In the order of listings. */
    private final NavigableSet<Key> unread;

    private ListPosition position;

    /** @param asked of the items. The texts 1 and 1.0 share the key of their entries */
    IndexWalk(ItemStore items, StoredTable stored, TableIndex index, ListPosition from, Condition asked) {
        this.asked = asked;
        this.items = items;
        this.stored = stored;
        this.index = index;
        this.position = from;
        this.unread = new TreeSet<>(Comparator.comparingInt(this::partitionOf)
                .thenComparing(Key::fullName, from.range().order()));
    }

    private int partitionOf(Key entry) {
        return entry.token().partition(stored.partitions());
    }

    @Override
    public Uni<Stream<Item>> next(int wanted) {
        if (unread.isEmpty()) {
            return list(wanted).replaceWith(Stream::<Item>empty);
        }
        List<Uni<Optional<Item>>> reads = new ArrayList<>();
        while (!unread.isEmpty() && reads.size() < window.size(Math.min(wanted, READS_AT_ONCE))) {
            Key entry = unread.removeFirst();
            reads.add(items.get(stored, Entries.valueOf(entry, stored.partitions()), false, window)
                    .map(found -> found.filter(
                            item -> asked.holdsFor(item) && Objects.equals(entry, stored.entryOf(item, index)))));
        }
        return Uni.join().all(reads).andFailFast().map(found -> found.stream().flatMap(Optional::stream));
    }

    private Uni<?> list(int wanted) {
        ListPosition from = position;
        List<Key> recent = items.recentEntries().in(from.range(), stored.partitions());
        return items.list(stored, from.withPages(wanted, false), false).invoke(listing -> {
            position = listing.position();
            listing.entries()
                    .forEach(entry -> unread.add(Key.of(from.range().bucket(), entry.name(), stored.partitions())));
            recent.stream()
                    .filter(entry -> from.isYetToList(partitionOf(entry), entry.fullName())
                            && !position.isYetToList(partitionOf(entry), entry.fullName()))
                    .forEach(unread::add);
        });
    }

    @Override
    public boolean isOver() {
        return unread.isEmpty() && position.isAtEnd();
    }
}
