package dev.gramme.http.dynamodb;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.stream.Stream;

/**
 * An asynchronous iterator over the items of a Query or Scan, in the order of the result. {@link PageOperations}
 * chooses the implementation, and a {@link Page} calls {@link #next} until it is full or the walk is over.
 */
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
