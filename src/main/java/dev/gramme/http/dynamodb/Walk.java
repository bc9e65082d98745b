package dev.gramme.http.dynamodb;

import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** Goes through the items of a query or a scan, in their order. */
interface Walk {
    /** Returns the next items, about {@code wanted} or fewer; maybe none, although the walk is not over. */
    Uni<List<Item>> next(int wanted);

    boolean isOver();
}
