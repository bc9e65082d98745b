package dev.gramme.protocol.query;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.protocol.paging.Reading;
import java.util.stream.Stream;

/**
 * The iterator over the items of a Query or Scan that reads straight from the table's bucket, without an index. Each
 * call of {@link #next} lists one page of keys with their values, reserves memory to decode them, and moves
 * {@link #position} behind them.
 */
final class TableWalk implements Walk {
    private final TableReader items;
    private final StoredTable stored;
    private final boolean isConsistent;
    private ListPosition position;

    TableWalk(TableReader items, ListPosition from, boolean isConsistent) {
        this.items = items;
        this.stored = items.stored();
        this.position = from;
        this.isConsistent = isConsistent;
    }

    @Override
    public Reading<Stream<Item>> next(int wanted, Reservation memory) {
        return items.list(position.withPages(wanted, /* withValues= */ true), isConsistent, memory)
                .map(listing -> {
                    Stream<Item> found = stored.itemsIn(listing.entries(), memory);
                    position = listing.position();
                    return found;
                });
    }

    @Override
    public boolean isOver() {
        return position.isAtEnd();
    }
}
