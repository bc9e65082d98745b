package dev.gramme.model.table;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.OrderedNumbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of an attribute of an {@link Item}, with one record for each of DynamoDB's data types. Two values are equal
 * if DynamoDB's operator = says so.
 */
public sealed interface Value permits Value.Scalar, Value.Bool, Value.Null, Value.ListOf, Value.SetOf, Item {
    /** DynamoDB's names of the types, and those in its messages. */
    enum Type {
        S("STRING"),
        N("NUMBER"),
        B("BINARY"),
        BOOL("BOOLEAN"),
        NULL("NULL"),
        L("LIST"),
        M("MAP"),
        SS("STRING_SET"),
        NS("NUMBER_SET"),
        BS("BINARY_SET");

        public final String inWords;

        Type(String inWords) {
            this.inWords = inWords;
        }

        public static @Nullable Type named(String name) {
            return BY_NAME.get(name);
        }

        private static final Map<String, Type> BY_NAME = Arrays.stream(values())
                .collect(Collectors.toMap(Type::name, type -> type, (one, other) -> one, LinkedHashMap::new));

        /** Of a set, the type of its elements. */
        Type ofElements() {
            return this == SS ? S : this == NS ? N : B;
        }
    }

    /** The overhead of a list or a map, and that of each of its elements. */
    int CONTAINER_BYTES = 3;

    int ELEMENT_BYTES = 1;

    Type type();

    /** The size by which DynamoDB limits items and counts capacity. */
    int sizeBytes();

    /**
     * A value that can be a key. Those of one type have an order. They are {@link Comparable} too, because hash sets
     * would otherwise take quadratic time for elements with one hash code.
     */
    sealed interface Scalar extends Value {
        /** Returns bytes in the order of the values. */
        Bytes ordered();

        /** Returns the value as it stands in a request. */
        String text();

        /** @param other of the same type */
        default int compareWith(Scalar other) {
            return ordered().compareTo(other.ordered());
        }
    }

    record Text(String text) implements Scalar, Comparable<Text> {
        @Override
        public int compareTo(Text other) {
            return text.compareTo(other.text);
        }

        @Override
        public Type type() {
            return Type.S;
        }

        @Override
        public int sizeBytes() {
            return ordered().size();
        }

        @Override
        public Bytes ordered() {
            return Bytes.utf8(text);
        }
    }

    /** Has up to 38 digits. */
    record Decimal(BigDecimal number) implements Scalar, Comparable<Decimal> {
        private static final int MAX_DIGITS = 38;
        private static final int MAX_EXPONENT = 125;
        private static final int MIN_EXPONENT = -130;
        private static final Pattern FORM =
                Pattern.compile("([+-]?(?:[0-9]++\\.?[0-9]*+|\\.[0-9]++))(?:[eE]([+-]?[0-9]++))?");

        /** Parsing takes quadratic time. */
        static final int MAX_CHARACTERS = 1_000;

        static final MathContext DIGITS = new MathContext(MAX_DIGITS);

        /** @throws Refusal if DynamoDB has no such number */
        public Decimal {
            number = number.signum() == 0 ? BigDecimal.ZERO : number.stripTrailingZeros();
            int exponent = number.precision() - number.scale() - 1;
            if (number.precision() > MAX_DIGITS) {
                throw Refusal.invalid("Attempting to store more than 38 significant digits in a Number");
            }
            checkExponent(exponent);
        }

        private static void checkExponent(long exponent) {
            if (exponent > MAX_EXPONENT) {
                throw overflow();
            }
            if (exponent < MIN_EXPONENT) {
                throw Refusal.invalid(
                        "Number underflow. Attempting to store a number with magnitude smaller than supported range");
            }
        }

        /** @throws Refusal if DynamoDB has no such number. A sum with too many digits counts as an overflow */
        public static Decimal sum(BigDecimal one, BigDecimal other) {
            BigDecimal sum = one.add(other).stripTrailingZeros();
            if (sum.precision() > MAX_DIGITS) {
                throw overflow();
            }
            return new Decimal(sum);
        }

        private static Refusal overflow() {
            return Refusal.invalid(
                    "Number overflow. Attempting to store a number with magnitude larger than supported range");
        }

        public static Decimal parse(String text) {
            Matcher parts = FORM.matcher(text);
            BigInteger exponent = text.length() <= MAX_CHARACTERS && parts.matches()
                    ? new BigInteger(Objects.requireNonNullElse(parts.group(2), "0"))
                    : null;
            if (exponent == null || exponent.bitLength() >= Long.SIZE) {
                throw Refusal.invalid(
                        "The parameter cannot be converted to a numeric value" + (text.isEmpty() ? "" : ": " + text));
            }
            // Beyond these bounds, no digits can bring a number back into the range.
            int power = Math.clamp(exponent.longValue(), -2 * MAX_CHARACTERS, 2 * MAX_CHARACTERS);
            BigDecimal number = new BigDecimal(parts.group(1)).scaleByPowerOfTen(power);
            if (number.signum() == 0) {
                checkExponent(power);
            }
            // This drops a long run of zeros with one division, where the constructor would need one for each.
            BigDecimal rounded = number.round(DIGITS);
            return new Decimal(rounded.compareTo(number) == 0 ? rounded : number);
        }

        @Override
        public int compareTo(Decimal other) {
            return number.compareTo(other.number);
        }

        @Override
        public Type type() {
            return Type.N;
        }

        /** A byte for each pair of digits, counted from the point, one for the exponent, and one for a minus. */
        @Override
        public int sizeBytes() {
            int digits = number.precision() + Math.floorMod(number.precision() - number.scale(), 2);
            return number.signum() == 0 ? 1 : 1 + (digits + 1) / 2 + (number.signum() < 0 ? 1 : 0);
        }

        @Override
        public Bytes ordered() {
            return OrderedNumbers.of(number);
        }

        @Override
        public String text() {
            return number.toPlainString();
        }
    }

    record Binary(Bytes bytes) implements Scalar, Comparable<Binary> {
        @Override
        public int compareTo(Binary other) {
            return bytes.compareTo(other.bytes);
        }

        @Override
        public Type type() {
            return Type.B;
        }

        @Override
        public int sizeBytes() {
            return bytes.size();
        }

        @Override
        public Bytes ordered() {
            return bytes;
        }

        @Override
        public String text() {
            return Base64.getEncoder().encodeToString(bytes.array());
        }
    }

    record Bool(boolean isTrue) implements Value {
        @Override
        public Type type() {
            return Type.BOOL;
        }

        @Override
        public int sizeBytes() {
            return 1;
        }
    }

    record Null() implements Value {
        @Override
        public Type type() {
            return Type.NULL;
        }

        @Override
        public int sizeBytes() {
            return 1;
        }
    }

    record ListOf(List<Value> elements) implements Value {
        @Override
        public Type type() {
            return Type.L;
        }

        @Override
        public int sizeBytes() {
            return CONTAINER_BYTES
                    + elements.stream()
                            .mapToInt(element -> ELEMENT_BYTES + element.sizeBytes())
                            .sum();
        }
    }

    /** @param elements at least one */
    record SetOf(Type type, Set<Scalar> elements) implements Value {
        @Override
        public int sizeBytes() {
            return elements.stream().mapToInt(Value::sizeBytes).sum();
        }
    }
}
