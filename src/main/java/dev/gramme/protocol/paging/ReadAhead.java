package dev.gramme.protocol.paging;

import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads that run at the same time, and whose results are used in order. Only the first is needed for progress, so it
 * may use all of the request's memory. The others share {@link ReadWindow#MAX_BYTES}.
 */
public final class ReadAhead<T> {
    private final Reservation memory;
    private final Reservation window;
    private final Predicate<Throwable> canWait;
    private final List<Reading<Optional<T>>> reads = new ArrayList<>();

    ReadAhead(Reservation memory) {
        this(memory, failure -> false);
    }

    /** @param canWait selects the failures of later reads that only cut the results short */
    public ReadAhead(Reservation memory, Predicate<Throwable> canWait) {
        this.memory = memory;
        this.window = memory.part(ReadWindow.MAX_BYTES);
        this.canWait = canWait;
    }

    public int size() {
        return reads.size();
    }

    /** @param read is called at once, with the memory to charge */
    public void add(Function<Reservation, Reading<T>> read) {
        Reading<Optional<T>> result =
                read.apply(reads.isEmpty() ? memory : window).map(Optional::of);
        reads.add(reads.isEmpty() ? result : result.recover(canWait, () -> Reading.of(Optional.empty())));
    }

    /** Adds a result that needs no read, but must keep its place. */
    public void addKnown(T result) {
        reads.add(Reading.of(Optional.of(result)));
    }

    /**
     * Returns the results up to the first read whose failure can wait. The caller repeats that one and the later ones,
     * and it is then the first, with all the memory.
     */
    public Reading<List<T>> results() {
        return reads.isEmpty()
                ? Reading.of(List.of())
                : new Reading.Join<>(
                        reads,
                        all -> all.stream()
                                .takeWhile(Optional::isPresent)
                                .map(Optional::orElseThrow)
                                .toList());
    }
}
