package dev.gramme.tools.input;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An {@link EntryReader} that joins the siblings of an exported key. {@code gramme export} writes a line for each
 * sibling, and an import must treat them as one entry, or each would replace the one before. All other entries pass
 * through.
 */
final class ExportedEntries implements EntryReader {
    private final EntryReader reader;
    /** Read already, but not returned yet. */
    private @Nullable ImportEntry next;
    /** Why the next entry can't be read. It is thrown when it is that entry's turn. */
    private @Nullable IOException failure;

    ExportedEntries(EntryReader reader) {
        this.reader = reader;
    }

    @Override
    public @Nullable ImportEntry next() throws IOException {
        lookAhead();
        if (failure != null) {
            IOException thrown = failure;
            failure = null;
            throw thrown;
        }
        ImportEntry first = next;
        next = null;
        return first != null && first.isExported() ? withSiblings(first) : first;
    }

    private ImportEntry withSiblings(ImportEntry first) {
        List<EntryValue> siblings = new ArrayList<>(first.values());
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
