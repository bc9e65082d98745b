package dev.gramme.model.json;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The exact value of a JSON number: {@code signum * 0.digits * 10^exponent}. The power is never computed, so the cost
 * depends only on the length of the text.
 *
 * @param digits without leading and trailing zeros; empty for zero
 */
public record JsonNumber(int signum, String digits, BigInteger exponent) implements Comparable<JsonNumber> {
    private static final JsonNumber ZERO = new JsonNumber(0, "", BigInteger.ZERO);
    private static final Pattern SYNTAX =
            Pattern.compile("(-?)(0|[1-9][0-9]*+)(?:\\.([0-9]++))?(?:[eE]([+-]?[0-9]++))?");

    /** Returns null if the text is not a JSON number. */
    public static @Nullable JsonNumber parse(String text) {
        // Most numbers are natural, and the pattern would cost more than all the rest.
        if (isNatural(text)) {
            return of(1, text, text, /* power= */ null);
        }
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String whole = parts.group(2);
        String all = parts.group(3) == null ? whole : whole + parts.group(3);
        return of(parts.group(1).isEmpty() ? 1 : -1, whole, all, parts.group(4));
    }

    private static boolean isNatural(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < (i == 0 ? '1' : '0') || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** @param all the digits of {@code whole} and of the fraction */
    private static JsonNumber of(int signum, String whole, String all, @Nullable String power) {
        int first = 0;
        int end = all.length();
        while (first < end && all.charAt(first) == '0') {
            first++;
        }
        while (first < end && all.charAt(end - 1) == '0') {
            end--;
        }
        if (first == end) {
            return ZERO;
        }
        BigInteger point = BigInteger.valueOf((long) whole.length() - first);
        return new JsonNumber(
                signum, all.substring(first, end), power == null ? point : point.add(new BigInteger(power)));
    }

    @Override
    public int compareTo(JsonNumber other) {
        if (signum != other.signum) {
            return Integer.compare(signum, other.signum);
        }
        int order = exponent.compareTo(other.exponent);
        return signum * (order != 0 ? order : digits.compareTo(other.digits));
    }

    /** Returns the number as JSON. Equal numbers have the same text. */
    @Override
    public String toString() {
        String power = exponent.bitLength() < Long.SIZE ? Long.toString(exponent.longValue()) : exponent.toString();
        return signum == 0 ? "0" : (signum < 0 ? "-0." : "0.") + digits + 'e' + power;
    }
}
