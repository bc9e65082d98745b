package dev.gramme.http.dynamodb;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.stream.Stream;

/** Goes through the items of a query or a scan, in their order. */
interface Walk {
    /**
     * Returns the next items, about {@code wanted} or fewer; maybe none, although the walk is not over. The stream may
     * decode them only when they are taken.
     *
     * @param memory for this step, which the caller releases when it has taken the items
     */
    Uni<Stream<Item>> next(int wanted, Reservation memory);

    boolean isOver();
}
