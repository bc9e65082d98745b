package dev.gramme.model.version;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Encodes decimal numbers as bytes that sort as the numbers do, for index entries and the sort keys of tables. Equal
 * numbers, such as 1 and 1.0, have equal bytes.
 */
public final class OrderedNumbers {
    /** The first byte is the sign. */
    public static final byte NEGATIVE = 1;

    public static final byte POSITIVE = 3;

    private static final byte ZERO = 2;

    private OrderedNumbers() {}

    /**
     * Returns the sign (1 byte), the decimal exponent (4 bytes), the digits in ASCII, and a dot. For a negative number,
     * all bits after the sign are inverted, so that a larger magnitude sorts first.
     */
    public static Bytes of(BigDecimal any) {
        if (any.signum() == 0) {
            return Bytes.of(new byte[] {ZERO});
        }
        BigDecimal number = any.stripTrailingZeros();
        byte[] digits = Bytes.utf8(number.unscaledValue().abs().toString()).array();
        ByteBuffer out =
                ByteBuffer.allocate(digits.length + Integer.BYTES + 2).put(number.signum() < 0 ? NEGATIVE : POSITIVE);
        // The exponent's sign bit is flipped, so that negative exponents sort first as unsigned bytes. The last byte is
        // lower than any digit, so that 0.12 comes before 0.123, and -0.12 after -0.123.
        byte[] bytes = out.putInt((number.precision() - number.scale()) ^ Integer.MIN_VALUE)
                .put(digits)
                .put((byte) '.')
                .array();
        for (int i = 1; number.signum() < 0 && i < bytes.length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        return Bytes.of(bytes);
    }

    /** The inverse of {@link #of}. Returns null if the bytes are not those of a number. */
    public static @Nullable BigDecimal numberOf(Bytes ordered) {
        byte[] bytes = ordered.array().clone();
        int digits = bytes.length - Integer.BYTES - 2;
        if (digits < 1) {
            return bytes.length == 1 && bytes[0] == ZERO ? BigDecimal.ZERO : null;
        }
        for (int i = 1; bytes[0] == NEGATIVE && i < bytes.length; i++) {
            bytes[i] = (byte) ~bytes[i];
        }
        int exponent = ByteBuffer.wrap(bytes).getInt(1) ^ Integer.MIN_VALUE;
        String fraction = new String(bytes, 1 + Integer.BYTES, digits, StandardCharsets.US_ASCII);
        try {
            BigDecimal number = new BigDecimal((bytes[0] == NEGATIVE ? "-0." : "0.") + fraction + "E" + exponent);
            // Other bytes may parse by chance, for example with a wrong sign byte. Only a true encoding comes out the
            // same.
            return of(number).equals(ordered) ? number : null;
        } catch (NumberFormatException | ArithmeticException notNumber) {
            return null;
        }
    }
}
