package dev.gramme.protocol.replica;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Keeps the documents that a loop has written last in decoded form, because they are likely to be changed again. */
final class DecodedDocuments {
    private static final int MAX_DOCUMENTS = 16;

    /** Counts the stored form, which is several times smaller. The latest document stays whatever its size. */
    private static final int MAX_BYTES = 1 << 20;

    private record Cached(Content content, DocumentState document) {}

    private final SequencedMap<Dot, Cached> byVersion = new LinkedHashMap<>();
    private long bytes;

    /** @param version a new one, which holds the encoded document */
    void add(Version version, DocumentState document) {
        byVersion.put(version.dot(), new Cached(version.content(), document));
        bytes += version.content().value().size();
        while (byVersion.size() > MAX_DOCUMENTS || (bytes > MAX_BYTES && byVersion.size() > 1)) {
            remove(byVersion.sequencedKeySet().getFirst());
        }
    }

    /** Removes and returns the version's document; null if it is not here, or if the content has changed since. */
    @Nullable
    DocumentState take(Version version) {
        Cached cached = remove(version.dot());
        return cached != null && cached.content.equals(version.content()) ? cached.document : null;
    }

    private @Nullable Cached remove(Dot dot) {
        Cached cached = byVersion.remove(dot);
        if (cached != null) {
            bytes -= cached.content.value().size();
        }
        return cached;
    }
}
