package dev.gramme.model.expression;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The syntax tree of a DynamoDB condition, such as {@code price < :max AND attribute_exists(stock)}. It serves as the
 * condition of a write, as a filter, and as the condition on a query's key. A test of a missing value is false, except
 * for "not equal" and {@code attribute_not_exists}.
 */
public sealed interface Condition {
    /** @param item empty if there is none */
    boolean holdsFor(Item item);

    /** Returns all tests of the condition. */
    Stream<Test> tests();

    /** Returns the paths that the condition reads. */
    default Stream<Path> paths() {
        return tests().flatMap(test -> test.operands().stream()).flatMap(Operand::paths);
    }

    /** Estimates the work for one item, up to {@code most}: a unit for each operand, and for 16 bytes of a literal. */
    default long work(long most) {
        long work = 0;
        for (Operand operand : tests().flatMap(test -> test.operands().stream()).toList()) {
            work += 1 + (work < most && operand instanceof Operand.Literal(Value value) ? value.sizeBytes() / 16 : 0);
        }
        return Math.min(work, most);
    }

    /** The operators and functions that are true or false, as expressions write them. */
    enum Operator {
        EQUAL("="),
        NOT_EQUAL("<>"),
        LESS("<"),
        AT_MOST("<="),
        GREATER(">"),
        AT_LEAST(">="),
        BETWEEN("BETWEEN"),
        IN("IN"),
        EXISTS("attribute_exists"),
        NOT_EXISTS("attribute_not_exists"),
        HAS_TYPE("attribute_type"),
        BEGINS_WITH("begins_with"),
        CONTAINS("contains");

        public final String text;

        Operator(String text) {
            this.text = text;
        }

        public static @Nullable Operator written(String text) {
            return Arrays.stream(values())
                    .filter(operator -> operator.text.equals(text))
                    .findFirst()
                    .orElse(null);
        }

        public boolean isComparison() {
            return compareTo(AT_LEAST) <= 0;
        }

        public boolean isFunction() {
            return compareTo(EXISTS) >= 0;
        }

        /** Returns the comparison that says the same with its operands swapped. */
        Operator mirrored() {
            return switch (this) {
                case LESS -> GREATER;
                case AT_MOST -> AT_LEAST;
                case GREATER -> LESS;
                case AT_LEAST -> AT_MOST;
                default -> this;
            };
        }
    }

    record All(List<Condition> parts) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            return parts.stream().allMatch(part -> part.holdsFor(item));
        }

        @Override
        public Stream<Test> tests() {
            return parts.stream().flatMap(Condition::tests);
        }
    }

    record Any(List<Condition> parts) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            return parts.stream().anyMatch(part -> part.holdsFor(item));
        }

        @Override
        public Stream<Test> tests() {
            return parts.stream().flatMap(Condition::tests);
        }
    }

    record Not(Condition part) implements Condition {
        @Override
        public boolean holdsFor(Item item) {
            return !part.holdsFor(item);
        }

        @Override
        public Stream<Test> tests() {
            return part.tests();
        }
    }

    /** @param operands as many as the operator takes */
    record Test(Operator operator, List<Operand> operands) implements Condition {
        private static final int SHORT_PIECE = 16;

        @Override
        public boolean holdsFor(Item item) {
            Value first = operands.getFirst().in(item);
            Value last = operands.getLast().in(item);
            if (first == null) {
                return operator == Operator.NOT_EXISTS || operator == Operator.NOT_EQUAL;
            }
            return switch (operator) {
                case EQUAL -> first.equals(last);
                case NOT_EQUAL -> !first.equals(last);
                case LESS -> isBefore(first, last, false);
                case AT_MOST -> isBefore(first, last, true);
                case GREATER -> isBefore(last, first, false);
                case AT_LEAST -> isBefore(last, first, true);
                case BETWEEN -> isBefore(operands.get(1).in(item), first, true) && isBefore(first, last, true);
                case IN -> operands.stream().skip(1).anyMatch(other -> first.equals(other.in(item)));
                case EXISTS -> true;
                case NOT_EXISTS -> false;
                case HAS_TYPE -> new Value.Text(first.type().name()).equals(last);
                case BEGINS_WITH ->
                    first instanceof Value.Scalar whole
                            && last instanceof Value.Scalar part
                            && whole.type() == part.type()
                            && whole.type() != Value.Type.N
                            && whole.ordered().startsWith(part.ordered());
                case CONTAINS -> last != null && contains(first, last);
            };
        }

        private static boolean isBefore(@Nullable Value first, @Nullable Value second, boolean orEqual) {
            return first instanceof Value.Scalar one
                    && second instanceof Value.Scalar other
                    && one.type() == other.type()
                    && one.compareWith(other) < (orEqual ? 1 : 0);
        }

        private static boolean contains(Value whole, Value part) {
            return switch (whole) {
                case Value.Text(String text) -> part instanceof Value.Text(String piece) && contains(text, piece);
                case Value.Binary(Bytes bytes) ->
                    part instanceof Value.Binary(Bytes piece)
                            && contains(
                                    new String(bytes.array(), StandardCharsets.ISO_8859_1),
                                    new String(piece.array(), StandardCharsets.ISO_8859_1));
                case Value.SetOf set ->
                    part instanceof Value.Scalar element && set.elements().contains(element);
                case Value.ListOf list -> list.elements().contains(part);
                default -> false;
            };
        }

        /** Searches as Knuth, Morris and Pratt do. {@link String#contains} may take the product of both lengths. */
        private static boolean contains(String text, String piece) {
            if (piece.length() <= SHORT_PIECE || piece.length() > text.length()) {
                return text.contains(piece);
            }
            int[] borders = new int[piece.length()];
            for (int i = 1; i < borders.length; i++) {
                borders[i] = matched(piece, borders, borders[i - 1], piece.charAt(i));
            }
            int matched = 0;
            for (int i = 0; i < text.length() && matched < borders.length; i++) {
                matched = matched(piece, borders, matched, text.charAt(i));
            }
            return matched == borders.length;
        }

        /** Returns how many characters of the piece match after one more. */
        private static int matched(String piece, int[] borders, int before, char next) {
            int matched = before;
            while (matched > 0 && piece.charAt(matched) != next) {
                matched = borders[matched - 1];
            }
            return piece.charAt(matched) == next ? matched + 1 : 0;
        }

        /** Returns the attributes that the test looks at. */
        public Stream<String> attributes() {
            return paths().map(Path::attribute);
        }

        @Override
        public Stream<Test> tests() {
            return Stream.of(this);
        }
    }
}
