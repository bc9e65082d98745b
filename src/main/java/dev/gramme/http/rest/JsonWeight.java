package dev.gramme.http.rest;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.codec.StateCodec;
import java.util.List;

/**
 * Estimates the memory, in bytes, that stored values take while an answer encodes them as JSON. A request reserves that
 * amount first, so that many large answers at once can't exhaust the heap.
 */
public final class JsonWeight {
    /** A control character takes six bytes. */
    private static final int MAX_ESCAPED_BYTES = 6;

    private JsonWeight() {}

    /** Returns at least the size of a value as a JSON string, if it is UTF-8. */
    public static long escapedBytes(byte[] value) {
        long bytes = value.length;
        for (byte each : value) {
            if (each >= 0 && each < ' ') {
                bytes += MAX_ESCAPED_BYTES - 1;
            } else if (each == '"' || each == '\\') {
                bytes++;
            } else if ((each & 0xF8) == 0xF0) {
                // A character of four bytes becomes two escaped surrogates.
                bytes += 2 * MAX_ESCAPED_BYTES - 4;
            }
        }
        return bytes;
    }

    /**
     * An answer shows each sibling's value twice, in Base64 and as text, and each form exists first as a string and
     * then as JSON. Four times the size plus the escaped text is a rough sum of these copies.
     */
    public static long ofSiblings(List<Version> siblings) {
        long bytes = 0;
        for (Version sibling : siblings) {
            bytes += 4L * StateCodec.sizeHint(sibling.content())
                    + escapedBytes(sibling.content().value().array());
        }
        return bytes;
    }

    /** Estimates one key of a listing: its name, and its siblings if the listing shows values. */
    public static long of(ListOutcome.Entry entry) {
        GetOutcome.Read read = entry.value();
        long nameBytes = escapedBytes(entry.name().key().array())
                + escapedBytes(entry.name().sort().array());
        return 2 * nameBytes + (read == null ? 0 : ofSiblings(read.versions().siblings()));
    }
}
