package dev.gramme.protocol.table;

import dev.gramme.model.text.Rejection;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far the migration of a table from Amazon DynamoDB has got, and which export may be imported next. A migration
 * imports one full export, and then incremental ones that each cover a window of time.
 *
 * <p>An incremental export has the last state of each item that changed in its window, but nothing about an item that
 * was both created and deleted in it. So the windows must meet exactly: a gap loses writes, and an overlap can lose a
 * delete. For example, an item is created during the overlap, and deleted after the first window. The first export
 * brings it, and the second one, in whose window both happened, never removes it.
 *
 * @param export the last export whose import was begun
 * @param entriesDone how many of its records (items or changes), from the first, are certainly applied
 */
public record ImportPosition(Export export, long entriesDone) {
    /**
     * @param source the id of the table in DynamoDB
     * @param from where the window begins; null for a full export
     * @param to the moment whose state the export gives
     */
    public record Export(String id, String source, @Nullable Instant from, Instant to, long entries) {}

    /** Returns why a table without a position can't take this export; empty if it can. */
    public static Optional<Rejection> rejectionOfFirst(Export next, boolean isTableEmpty) {
        if (next.from != null) {
            return Rejection.of(
                    "it is incremental, and no full export has been imported. Import the full export first");
        }
        return isTableEmpty
                ? Optional.empty()
                : Rejection.of("the table has items already, which a full export would not remove. Use a new table");
    }

    /** Returns why this export can't come next; empty if it can, or if it continues this one. */
    public Optional<Rejection> rejectionOf(Export next) {
        if (next.equals(export)) {
            return Optional.empty();
        }
        if (!next.source.equals(export.source)) {
            return Rejection.of("it is of another table in DynamoDB than the earlier exports");
        }
        if (entriesDone < export.entries) {
            return Rejection.of("the import of " + export.id + " is unfinished. Run that one again first");
        }
        if (export.to.equals(next.from)) {
            return Optional.empty();
        }
        String remedy = ". The next one must be incremental, with the ExportFromTime " + export.to;
        if (next.from == null) {
            return Rejection.of("the table has a full export already" + remedy);
        }
        if (next.from.isAfter(export.to)) {
            return Rejection.of("it would leave a gap until " + next.from + remedy);
        }
        return Rejection.of((next.to.isAfter(export.to)
                        ? "it overlaps the last one, and so may lack deletes"
                        : "the table is already past it")
                + remedy);
    }

    /** Returns the position at which an accepted export begins or continues. */
    public ImportPosition at(Export next) {
        return next.equals(export) ? this : new ImportPosition(next, /* entriesDone= */ 0);
    }
}
