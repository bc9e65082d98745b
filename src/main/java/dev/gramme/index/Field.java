package dev.gramme.index;

import dev.gramme.version.Bytes;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of an indexed field: a text or a number. The words true and false count as texts.
 *
 * @param text as it is written
 * @param isNumber whether the JSON has a number here, and not a text that looks like one
 */
record Field(Bytes text, boolean isNumber) {
    /** The order of longer texts depends only on their beginning. */
    static final int MAX_ORDERED_BYTES = 1_024;

    /** All numbers come before all texts. */
    static final byte NEGATIVE = 1;

    static final byte TEXT = 4;

    private static final byte ZERO = 2;
    private static final byte POSITIVE = 3;

    /** A longer text is found by its hash. */
    private static final int MAX_NAME_BYTES = 256;

    private static final int MAX_NUMBER_BYTES = 200;
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]{1,9})?");

    /** Returns null if the text is no JSON number of a sensible size. */
    @Nullable
    BigDecimal number() {
        byte first = text.isEmpty() ? 0 : text.array()[0];
        boolean mayBe = (first == '-' || (first >= '0' && first <= '9')) && text.size() <= MAX_NUMBER_BYTES;
        return mayBe && NUMBER.matcher(text.text()).matches() ? new BigDecimal(text.text()).stripTrailingZeros() : null;
    }

    /**
     * Returns the key of the entries that have this as their first field. A query does not say whether 1.50 is a text
     * or a number, so both have the key of the number 1.5, and {@link #spelling} tells them apart.
     */
    Bytes name() {
        BigDecimal number = number();
        if (number != null) {
            return ordered(number);
        }
        return text.size() <= MAX_NAME_BYTES ? tagged(TEXT, text.array(), text.size()) : hashed();
    }

    /** Returns the text if it only looks like a number; otherwise nothing. */
    Bytes spelling() {
        return !isNumber && number() != null ? text : Bytes.EMPTY;
    }

    /** Returns bytes in the order of second fields: numbers by their value, and then texts by their bytes. */
    Bytes ordered() {
        BigDecimal number = isNumber ? number() : null;
        return number != null ? ordered(number) : tagged(TEXT, text.array(), Math.min(text.size(), MAX_ORDERED_BYTES));
    }

    /** The sign, the exponent and the digits; for a negative number the last two inverted. */
    private static Bytes ordered(BigDecimal number) {
        if (number.signum() == 0) {
            return Bytes.of(new byte[] {ZERO});
        }
        byte[] digits = Bytes.utf8(number.unscaledValue().abs().toString()).array();
        ByteBuffer out =
                ByteBuffer.allocate(digits.length + Integer.BYTES + 2).put(number.signum() < 0 ? NEGATIVE : POSITIVE);
        // The last byte is lower than any digit, so that 0.12 comes before 0.123, and -0.12 after -0.123.
        byte[] bytes = out.putInt((number.precision() - number.scale()) ^ Integer.MIN_VALUE)
                .put(digits)
                .put((byte) '.')
                .array();
        for (int i = 1; number.signum() < 0 && i < bytes.length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        return Bytes.of(bytes);
    }

    private Bytes hashed() {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.array());
            return tagged((byte) (TEXT + 1), hash, hash.length);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static Bytes tagged(byte tag, byte[] bytes, int size) {
        return Bytes.of(
                ByteBuffer.allocate(size + 1).put(tag).put(bytes, 0, size).array());
    }
}
