package dev.gramme.http.dynamodb;

import dev.gramme.http.listing.ListPosition;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.Objects;
import java.util.stream.Stream;

/** Goes through items in the order of the table. */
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
    public Uni<Stream<Item>> next(int wanted) {
        return items.list(stored, position.withPages(wanted, true), isConsistent)
                .map(listing -> {
                    position = listing.position();
                    return listing.entries().stream()
                            .map(entry -> stored.itemOf(Objects.requireNonNull(entry.value())))
                            .filter(Objects::nonNull);
                });
    }

    @Override
    public boolean isOver() {
        return position.isAtEnd();
    }
}
