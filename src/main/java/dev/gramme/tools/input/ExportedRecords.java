package dev.gramme.tools.input;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RecordReader} that joins the siblings of an exported key. {@code gramme export} writes a line for each
 * sibling, and an import must treat them as one record, or each would replace the one before. All other records pass
 * through.
 */
final class ExportedRecords implements RecordReader {
    private final RecordReader reader;
    /** Read already, but not returned yet. */
    private @Nullable ImportRecord next;
    /** Why the next record can't be read. It is thrown when it is that record's turn. */
    private @Nullable IOException failure;

    ExportedRecords(RecordReader reader) {
        this.reader = reader;
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
        lookAhead();
        if (failure != null) {
            IOException thrown = failure;
            failure = null;
            throw thrown;
        }
        ImportRecord first = next;
        next = null;
        return first != null && first.isExported() ? withSiblings(first) : first;
    }

    private ImportRecord withSiblings(ImportRecord first) {
        List<RecordValue> siblings = new ArrayList<>(first.values());
        lookAhead();
        while (next != null && next.isExported() && next.name().equals(first.name())) {
            siblings.addAll(next.values());
            next = null;
            lookAhead();
        }
        return first.withValues(siblings);
    }

    private void lookAhead() {
        if (next == null && failure == null) {
            try {
                next = reader.next();
            } catch (IOException e) {
                failure = e;
            }
        }
    }
}
