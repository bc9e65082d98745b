package dev.gramme.model.request;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.CausalContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a {@link ListCommand}. */
public sealed interface ListOutcome {
    /**
     * Keys that a read would find, in the order of the range.
     *
     * @param last behind this key the next page begins, which may be none of {@code entries}; null at the end of the
     *     range
     */
    record Keys(List<Entry> entries, @Nullable FullName last) implements ListOutcome {
        public Keys {
            entries = List.copyOf(entries);
        }
    }

    /** @param value what a read has found; null if the client did not ask for values */
    record Entry(FullName name, GetOutcome.@Nullable Read value) {}

    record Buckets(BucketPage page) implements ListOutcome {}

    /** @param last covers the last dot of each actor of the members that answered, and so all dots before it */
    record Dots(CausalContext last) implements ListOutcome {}

    record Failed(Failure failure, String detail) implements ListOutcome {}
}
