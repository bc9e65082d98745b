package dev.gramme.tools.input;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads entries one by one, so that an input can be larger than memory. The caller closes the {@link Text}. */
public interface EntryReader {
    /**
     * Returns the next entry, which has no number yet, or null at the end.
     *
     * @throws BadEntryException naming the line that is not a valid entry; the next call continues after it
     * @throws IOException if nothing more can be read
     */
    @Nullable
    ImportEntry next() throws IOException;
}
