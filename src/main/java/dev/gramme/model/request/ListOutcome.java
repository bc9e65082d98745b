package dev.gramme.model.request;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a {@link ListCommand}: one page of the keys or buckets in a partition, the members' latest writes, or
 * a failure.
 */
public sealed interface ListOutcome {
    /**
     * Keys that a read would find, in the order of the range.
     *
     * @param last the next page begins after this name, which need not be among {@code entries}; null at the end of the
     *     range
     */
    record Keys(List<Entry> entries, @Nullable FullName last) implements ListOutcome {
        public Keys {
            entries = List.copyOf(entries);
        }
    }

    /** @param value what a read has found; null if the client did not ask for values */
    record Entry(FullName name, GetOutcome.@Nullable Read value) {}

    /** @param pages by partition. Each page of keys reaches the end of the range */
    record Survey(SortedMap<Integer, ListOutcome> pages) implements ListOutcome {}

    record Buckets(BucketPage page) implements ListOutcome {}

    /**
     * Tells a bulk delete which versions existed when it began.
     *
     * @param last for each actor of the members that answered, the highest counter that it has used
     * @param isComplete whether all members have answered
     */
    record Dots(CausalContext last, boolean isComplete) implements ListOutcome {}

    /**
     * @param last the next page begins after this key; null at the end
     * @param owners how many owners a listing must read afterwards to find all other acknowledged writes; 0 for as
     *     many as usual
     */
    record Hinted(List<Entry> entries, @Nullable Key last, int owners) implements ListOutcome {}

    /**
     * @param buckets of the tables that may have expired items
     * @param searches how many tables had to be searched to find them
     */
    record DueTables(List<String> buckets, int searches) implements ListOutcome {}

    record Failed(Failure failure, String detail) implements ListOutcome {}
}
