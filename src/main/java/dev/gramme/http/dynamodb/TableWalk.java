package dev.gramme.http.dynamodb;

import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.model.version.Bytes;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The iterator over the items of a Query or Scan that reads straight from the table's bucket, without an index. Each
 * call of {@link #next} lists one page of keys with their values, reserves memory to decode them, and moves
 * {@link #position} behind them.
 */
final class TableWalk implements Walk {
    private final ItemStore items;
    private final StoredTable stored;
    private final boolean isConsistent;
    private ListPosition position;

    TableWalk(ItemStore items, StoredTable stored, ListPosition from, boolean isConsistent) {
        this.items = items;
        this.stored = stored;
        this.position = from;
        this.isConsistent = isConsistent;
    }

    @Override
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        return items.list(stored, position.withPages(wanted, true), isConsistent, memory)
                .map(listing -> {
                    List<Bytes> found = listing.entries().stream()
                            .map(entry -> Objects.requireNonNull(entry.value()).latestValue())
                            .toList();
                    StoredTable.reserveToDecode(found.stream(), memory);
                    position = listing.position();
                    return found.stream()
                            .map(json -> stored.table().itemIn(json))
                            .filter(Objects::nonNull);
                });
    }

    @Override
    public boolean isOver() {
        return position.isAtEnd();
    }
}
