package dev.gramme.model.statement;

import dev.gramme.model.expression.Condition;
import dev.gramme.model.expression.Interval;
import dev.gramme.model.expression.KeyCondition;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values that a WHERE clause allows for an attribute of the key, given those of the attributes before it. For
 * example, {@code (id = 1 AND day > 5) OR id = 2} allows 1 and 2 for {@code id}, and with 1 only the days after 5.
 *
 * <p>Any other test may be true or false, so the clause is still applied as a filter. Every item has its key, with the
 * right types, so NOT allows exactly the remaining values.
 */
final class AllowedValues {
    /** The most tests and intervals that are handled for one statement. */
    private static final int MAX_WORK = 1 << 20;

    private static final List<Interval> ANY = List.of(Interval.ALL);

    /** A part of the clause. */
    private interface Part {
        List<Interval> allowedAfter(List<Value.Scalar> earlier);
    }

    private final KeySchema key;
    private final Part clause;
    private final BitSet tested = new BitSet();
    private @Nullable Refusal invalidLiteral;
    private int work;

    AllowedValues(Condition where, KeySchema key) {
        this.key = key;
        this.clause = part(where, /* isNegated= */ false);
    }

    /** Returns the values of the attribute that follows those with the {@code earlier} values, in ascending order. */
    List<Interval> after(List<Value.Scalar> earlier) {
        return clause.allowedAfter(earlier);
    }

    /** Whether the clause bounds the attribute at this position of the key. */
    boolean isTested(int position) {
        return tested.get(position);
    }

    /** @throws Refusal if the clause asks for a value that no key can have, which only a scan may do */
    void checkLiterals() {
        if (invalidLiteral != null) {
            throw invalidLiteral;
        }
    }

    private Part part(Condition condition, boolean isNegated) {
        return switch (condition) {
            case Condition.Not not -> part(not.part(), !isNegated);
            case Condition.All all -> joined(all.parts().stream(), /* needsAll= */ !isNegated, isNegated);
            case Condition.Any any -> joined(any.parts().stream(), /* needsAll= */ isNegated, isNegated);
            case Condition.Test test ->
                switch (test.operator()) {
                    case IN -> joined(equalities(test), /* needsAll= */ isNegated, isNegated);
                    case NOT_EQUAL -> test(new Condition.Test(Condition.Operator.EQUAL, test.operands()), !isNegated);
                    default -> test(test, isNegated);
                };
        };
    }

    private static Stream<Condition> equalities(Condition.Test in) {
        return in.operands().stream()
                .skip(1)
                .map(value -> new Condition.Test(
                        Condition.Operator.EQUAL, List.of(in.operands().getFirst(), value)));
    }

    private Part joined(Stream<Condition> conditions, boolean needsAll, boolean isNegated) {
        List<Part> parts = conditions.map(each -> part(each, isNegated)).toList();
        return earlier -> {
            Stream<List<Interval>> allowed = parts.stream().map(part -> counted(part.allowedAfter(earlier)));
            return needsAll
                    ? allowed.reduce(ANY, (some, others) -> counted(Interval.intersection(some, others)))
                    : Interval.union(allowed.flatMap(List::stream).toList());
        };
    }

    private List<Interval> counted(List<Interval> intervals) {
        work += 1 + intervals.size();
        if (work > MAX_WORK) {
            throw Refusal.invalid("The WHERE clause has too many tests for so many keys: split the statement");
        }
        return intervals;
    }

    private Part test(Condition.Test test, boolean isNegated) {
        Condition.Test ofKey = KeyCondition.asKeyTest(test);
        int position = ofKey == null
                ? -1
                : key.names().indexOf(ofKey.attributes().findFirst().orElseThrow());
        if (ofKey == null || position < 0) {
            return earlier -> ANY;
        }
        tested.set(position);
        List<Interval> values = valuesOf(ofKey, key.attributes().get(position), isNegated);
        return earlier -> {
            if (position >= earlier.size()) {
                return position == earlier.size() ? values : ANY;
            }
            return values.stream().anyMatch(interval -> interval.contains(earlier.get(position))) ? ANY : List.of();
        };
    }

    private List<Interval> valuesOf(Condition.Test test, KeySchema.Attribute attribute, boolean isNegated) {
        try {
            KeyCondition.checkLiterals(test, attribute, key);
        } catch (Refusal refusal) {
            if (isNegated) {
                return ANY;
            }
            invalidLiteral = refusal;
            return test.operator() == Condition.Operator.EQUAL ? List.of() : ANY;
        }
        List<Interval> matching = List.of(Interval.of(test));
        return isNegated ? Interval.complement(matching) : matching;
    }
}
