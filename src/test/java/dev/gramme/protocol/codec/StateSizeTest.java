package dev.gramme.protocol.codec;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The estimate of a state's size, which bounds memory and the log's queue. */
class StateSizeTest {
    private static final int LONG = 4_000;

    @Test
    void long_metadata_counts_like_a_long_value() {
        Map<String, String> metadata = Map.of("name", "x".repeat(LONG));
        Content tagged = new Content(false, Bytes.utf8("v"), "text/plain", new TreeMap<>(metadata), Bytes.EMPTY);
        assertTrue(StateCodec.sizeHint(tagged) >= LONG);
    }
}
