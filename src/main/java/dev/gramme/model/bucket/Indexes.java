package dev.gramme.model.bucket;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The definitions of one bucket's secondary indexes, as part of the bucket's properties, which nodes gossip and merge.
 * An index is <em>built</em> once all values from before its creation have their entries.
 *
 * @param all in the order of their names
 * @param wereAny whether the bucket has ever had one, so that nodes may still hold entries
 */
public record Indexes(List<Index> all, boolean wereAny) {
    public static final Indexes NONE = new Indexes(List.of(), false);
    public static final int MAX_OF_BUCKET = 20;

    /**
     * The most entries of a value in one index over an array. Each write of a value stores and sends all its entries,
     * so this bounds the cost of a write.
     */
    public static final int MAX_ELEMENTS = 100;

    /** The heap that the name and the state of an entry take until its write ends, in the outbox and the log entry. */
    public static final int ENTRY_BYTES = 512;

    /** A table of DynamoDB's API may have five local indexes in addition to its 20 global ones. */
    private static final int MAX_OF_TABLE = 25;

    /** Each index costs background work in every partition. */
    public static final int MAX_OF_CLUSTER = 2_048;

    public Indexes {
        all = all.stream().sorted(Comparator.comparing(Index::name)).toList();
        wereAny |= !all.isEmpty();
    }

    public static Indexes of(List<Index> all) {
        return new Indexes(all, false);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public boolean isAnyOverArray() {
        return all.stream().anyMatch(Index::isOverArray);
    }

    /** Returns the most entries that any value has in the indexes over arrays. */
    public long mostOverArrays() {
        return isEmpty() ? 0 : mostOverArrays(MAX_ELEMENTS);
    }

    /** The same for this JSON, which is not parsed: each of its values counts as an element. */
    public long mostOverArrays(Bytes json) {
        if (isEmpty()) {
            return 0;
        }
        int values = 1;
        for (byte each : json.array()) {
            values += each == ',' ? 1 : 0;
        }
        return mostOverArrays(Math.min(values, MAX_ELEMENTS));
    }

    private long mostOverArrays(int elements) {
        return elements * maintained().stream().filter(Index::isOverArray).count();
    }

    public boolean isAnyComposite() {
        return all.stream().anyMatch(Index::isComposite);
    }

    /** Returns an index for each set of entries that writes must update: see {@link Index#maintained}. */
    public List<Index> maintained() {
        List<Index> maintained = new ArrayList<>(all.size());
        all.forEach(index -> maintained.addAll(index.maintained()));
        return maintained;
    }

    public Indexes map(UnaryOperator<Index> change) {
        return new Indexes(all.stream().map(change).toList(), wereAny);
    }

    public @Nullable Index named(String name) {
        return all.stream()
                .filter(index -> index.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the result of setting these indexes at {@code time} in a bucket that had {@code kept}. An index with the
     * same name and fields as before stays as it was. Any other is created at {@code time}.
     */
    public Indexes after(Indexes kept, long time) {
        List<Index> next = new ArrayList<>();
        for (Index index : all) {
            Index before = kept.named(index.name());
            boolean stays = before != null && before.fields().equals(index.fields());
            next.add(
                    stays
                            ? before
                            : new Index(
                                    index.name(), index.fields(), time, index.isBuilt() && index.createdTime() == 0));
        }
        return new Indexes(next, wereAny);
    }

    /** Returns these indexes, of which some begin again at {@code time} without entries. */
    Indexes begunAnew(Predicate<Index> which, long time) {
        return map(index -> which.test(index) ? index.begunAnew(time) : index);
    }

    /** Adds the facts of {@code other} that stay true: that there were indexes, and how far each of these is built. */
    public Indexes knowing(Indexes other) {
        List<Index> next = new ArrayList<>();
        for (Index index : all) {
            Index same = other.named(index.name());
            next.add(same != null && same.createdTime() == index.createdTime() ? index.knowing(same) : index);
        }
        return new Indexes(next, wereAny || other.wereAny);
    }

    /** Returns why the indexes are invalid, as text for the client; empty if they are valid. */
    public Optional<Rejection> rejection(boolean isOfTable) {
        int limit = isOfTable ? MAX_OF_TABLE : MAX_OF_BUCKET;
        if (all.size() > limit) {
            return Rejection.of(
                    (isOfTable ? "a table" : "a bucket") + " has at most " + limit + " indexes, not " + all.size());
        }
        return all.stream()
                .map(index -> index.rejection(isOfTable))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
