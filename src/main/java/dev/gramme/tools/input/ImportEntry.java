package dev.gramme.tools.input;

import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/**
 * One entry of an import's input: a key and what to write there. Every {@link EntryReader} produces these, whatever the
 * format.
 *
 * @param number the position of the entry among the valid ones of its input, from 1; 0 until it is assigned
 * @param line the line on which the entry begins, from 1
 * @param sort the sort key; empty for the value of the key itself
 * @param values one; or the siblings of an exported key, the oldest first
 * @param isExported whether it comes from an export, and so holds all values that the key had
 */
public record ImportEntry(
        long number, long line, byte[] key, byte[] sort, List<EntryValue> values, boolean isExported) {
    static final String TEXT = "text/plain;charset=UTF-8";

    private static final int IDEMPOTENCY_KEY_BYTES = 16;

    static ImportEntry text(long line, String key, String value) {
        return of(line, bytes(key), new byte[0], bytes(value), TEXT);
    }

    /** An entry with one value and no metadata. */
    static ImportEntry of(long line, byte[] key, byte[] sort, byte[] value, String contentType) {
        EntryValue only = new EntryValue(value, contentType, "", Collections.emptySortedMap(), null, null);
        return new ImportEntry(0, line, key, sort, List.of(only), false);
    }

    /** @throws IllegalArgumentException if the text has an unpaired surrogate, which would become a question mark */
    static byte[] utf8(String text) {
        byte[] bytes = bytes(text);
        if (!text.equals(new String(bytes, StandardCharsets.UTF_8))) {
            throw new IllegalArgumentException("a string has an unpaired surrogate, which is not valid Unicode");
        }
        return bytes;
    }

    public ImportEntry withNumber(long other) {
        return new ImportEntry(other, line, key, sort, values, isExported);
    }

    ImportEntry withValues(List<EntryValue> others) {
        return new ImportEntry(number, line, key, sort, others, isExported);
    }

    public ImportEntry withSort(byte[] other) {
        return new ImportEntry(number, line, key, other, values, isExported);
    }

    /** Identifies what is written: rows with one key and different sort keys do not replace each other. */
    public FullName name() {
        return new FullName(Bytes.of(key), Bytes.of(sort));
    }

    /** The size of its keys and values. */
    public int bytes() {
        int bytes = key.length + sort.length;
        for (EntryValue value : values) {
            bytes += value.bytes().length;
        }
        return bytes;
    }

    /**
     * Returns the idempotency key for all attempts to write one of the values in one run. Every other value and every
     * other run has another key. So a second import of the same file is not taken for a retry, nor is a later row that
     * repeats an earlier one.
     */
    public String idempotencyKey(String jobId, int index) {
        EntryValue value = values.get(index);
        MessageDigest digest = Hashes.digest("SHA-256");
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
        for (byte[] part : new byte[][] {bytes(jobId), key, bytes(value.contentType()), value.bytes()}) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
            digest.update(part);
        }
        String name = "import-" + HexFormat.of().formatHex(digest.digest(), 0, IDEMPOTENCY_KEY_BYTES);
        return index == 0 ? name : name + '-' + index;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
