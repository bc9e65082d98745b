package dev.gramme.protocol.query;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.paging.Reading;
import java.util.stream.Stream;

/**
 * An asynchronous iterator over the items of a Query or Scan, in the order of the result. {@link Walks} chooses the
 * implementation, and an {@link ItemPage} calls {@link #next} until it is full or the walk is over.
 */
public interface Walk {
    /**
     * Returns the next items, about {@code wanted} or fewer; maybe none, although the walk is not over. The stream may
     * decode them only when they are taken.
     *
     * @param memory for this step, which the caller releases when it has taken the items
     */
    Reading<Stream<Item>> next(int wanted, Reservation memory);

    /**
     * Whether no further item follows. Call {@link #next} at least once before asking: the walk over a single item is
     * always over, so its item would be skipped.
     */
    boolean isOver();
}
