package dev.gramme.storage.directory;

import dev.gramme.model.version.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Makes the <em>salt</em>, a number that each frame of the commit log bears. After a torn write, recovery searches the
 * log's bytes for the next frame, and these include clients' values. Clients can't guess the salt, so a value that
 * looks like a frame is never taken for one.
 *
 * @param store a random number that identifies the data directory. Log files of format 5 bear it in place of a salt. It
 *     is no secret: earlier versions logged it
 * @param secret 32 random hexadecimal digits; it must never be logged or sent
 */
public record LogSalt(long store, String secret) {
    /**
     * The salt of one segment of the log. Each has its own, so that a copy of one segment, stored as a value in a later
     * one, is not taken for frames either.
     */
    public long ofSegment(long number) {
        byte[] text = secret.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer input =
                ByteBuffer.allocate(text.length + Long.BYTES).put(text).putLong(number);
        return ByteBuffer.wrap(Bytes.of(input.array()).sha256().array()).getLong();
    }
}
