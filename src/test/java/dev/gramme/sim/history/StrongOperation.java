package dev.gramme.sim.history;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request for a key of a strong bucket, with all its attempts.
 *
 * <p>The value of such a key is a set of names. A put writes its own name, and a patch adds it. So each value names the
 * writes that made it, and no two versions of a key are equal. The empty set stands for no value.
 */
public final class StrongOperation {
    public enum Kind {
        READ,
        PUT,
        /** A put whose value may expire at any time. */
        PUT_BRIEF,
        PATCH,
        DELETE
    }

    public enum Result {
        /** No attempt has had an effect. */
        FAILED,
        /** It may take effect at any time. */
        UNKNOWN,
        DONE,
        /** Its condition did not hold. */
        REFUSED
    }

    /** The condition of a write. */
    public record Condition(String text, Predicate<Set<String>> holds, Set<String> names) {
        public static final Condition NONE = new Condition("", value -> true);
        public static final Condition ABSENT = new Condition(" if absent", Set::isEmpty);

        public Condition(String text, Predicate<Set<String>> holds) {
            this(text, holds, Set.of());
        }

        public static Condition is(Set<String> read) {
            return new Condition(" if " + read, read::equals, read);
        }

        public static Condition hasFewerThan(int names) {
            return new Condition(
                    " if 1 to " + (names - 1) + " names", value -> !value.isEmpty() && value.size() < names);
        }
    }

    /** The outcome for the values that a write asked for, if its first attempt acted before any retry. */
    public enum FirstResult {
        RETURNED,
        LOST,
        LOST_WITH_PROPOSER,
        LOST_IN_CLOCK_JUMP
    }

    private final String name;
    private final Kind kind;
    private final Condition condition;
    private final long invokedNanos;
    private long endedNanos = Long.MAX_VALUE;
    private Result result = Result.FAILED;
    private int attempts;
    private int attemptsInProgress;
    private @Nullable Set<String> shown;
    private boolean showsOldValue;
    private boolean hasTwoResults;
    private @Nullable FirstResult firstResult;

    public StrongOperation(String name, Kind kind, Condition condition, long invokedNanos) {
        this.name = name;
        this.kind = kind;
        this.condition = condition;
        this.invokedNanos = invokedNanos;
    }

    public String name() {
        return name;
    }

    public Kind kind() {
        return kind;
    }

    /** Its answers show the value before it, not after it. */
    public void showOldValue() {
        showsOldValue = true;
    }

    public void firstResult(FirstResult result) {
        firstResult = result;
    }

    public @Nullable FirstResult firstResult() {
        return firstResult;
    }

    /** An attempt begins. */
    public void sent() {
        attempts++;
        attemptsInProgress++;
    }

    /**
     * An attempt ends.
     *
     * @param value that the answer shows; null if it shows none
     */
    public void answered(Result answer, @Nullable Set<String> value, long nowNanos) {
        attemptsInProgress--;
        if (isDecided()) {
            hasTwoResults |= answer.compareTo(Result.DONE) >= 0
                    && (answer != result || (value != null && shown != null && !value.equals(shown)));
            shown = shown == null && answer == result ? value : shown;
        } else if (answer != Result.FAILED) {
            result = answer;
            shown = value;
            endedNanos = isDecided() ? nowNanos : Long.MAX_VALUE;
        }
    }

    /** Returns the operation as its client knew it at that time; empty if it had not begun. */
    public Optional<StrongOperation> asOf(long nanos) {
        if (invokedNanos > nanos) {
            return Optional.empty();
        }
        StrongOperation known = new StrongOperation(name, kind, condition, invokedNanos);
        known.showsOldValue = showsOldValue;
        known.sent();
        if (endedNanos < nanos) {
            known.answered(result, shown, endedNanos);
        }
        return Optional.of(known);
    }

    /** Whether the value after it is known without any earlier operation. */
    public boolean hasReplacedValue() {
        return result == Result.DONE && (kind == Kind.PUT || kind == Kind.DELETE);
    }

    /** Returns this write without its claims about the value before it. */
    public StrongOperation withoutPast() {
        StrongOperation first = new StrongOperation(name, kind, Condition.NONE, invokedNanos);
        first.sent();
        first.answered(result, null, endedNanos);
        return first;
    }

    /** Returns this write with only its first result, and a second duplicate that may act at any time. */
    public List<StrongOperation> actingTwice() {
        StrongOperation first = new StrongOperation(name, kind, condition, invokedNanos);
        StrongOperation second = new StrongOperation(name, kind, condition, invokedNanos);
        first.sent();
        second.sent();
        if (isDecided()) {
            first.answered(result, null, endedNanos);
        }
        return List.of(first, second);
    }

    /** Returns this undecided write as one that acts, if at all, between about these times. */
    StrongOperation actingWithin(long fromNanos, long untilNanos) {
        StrongOperation narrowed = new StrongOperation(name, kind, condition, Math.max(invokedNanos, fromNanos));
        narrowed.sent();
        narrowed.endedNanos = untilNanos;
        return narrowed;
    }

    /** Whether it was refused for expecting a value of that write, which has another tag each time that it acts. */
    public boolean isRefusedOver(StrongOperation write) {
        return result == Result.REFUSED
                && Pattern.compile(write.name + "\\b").matcher(condition.text).find();
    }

    /** Returns the names of a value that counts its writes, plus one for each write that it counts twice. */
    public static Set<String> counted(Set<String> names, int count) {
        Set<String> all = new TreeSet<>(names);
        if (count < names.size()) {
            all.add("counted " + count);
        }
        for (int repeat = 1; all.size() < count; repeat++) {
            all.add("repeat " + repeat);
        }
        return all;
    }

    public boolean isDecided() {
        return result.compareTo(Result.DONE) >= 0;
    }

    public boolean mayHaveActed() {
        return isDecided() || (kind != Kind.READ && (result == Result.UNKNOWN || attemptsInProgress > 0));
    }

    boolean changesNothing() {
        return kind == Kind.READ || result == Result.REFUSED;
    }

    boolean hasTwoResults() {
        return hasTwoResults;
    }

    Set<String> shownNames() {
        Set<String> names = new TreeSet<>(shown == null ? Set.of() : shown);
        names.addAll(condition.names);
        return names;
    }

    /** Returns a text that is the same for operations that differ only in their names and times. */
    String sort() {
        return kind + condition.text;
    }

    public int attempts() {
        return attempts;
    }

    public long invokedNanos() {
        return invokedNanos;
    }

    public long endedNanos() {
        return endedNanos;
    }

    /** Returns the value after this operation; null if its answer is impossible with the value before it. */
    @Nullable
    Set<String> after(Set<String> before) {
        if (condition.holds.test(before) == (result == Result.REFUSED)) {
            return null;
        }
        Set<String> after = result == Result.REFUSED
                ? before
                : switch (kind) {
                    case READ -> before;
                    case PUT, PUT_BRIEF -> Set.of(name);
                    case PATCH ->
                        counted(
                                Stream.concat(before.stream(), Stream.of(name)).collect(Collectors.toSet()),
                                before.size() + 1);
                    case DELETE -> Set.<String>of();
                };
        return shown == null || shown.equals(showsOldValue ? before : after) ? after : null;
    }

    @Override
    public String toString() {
        return kind + " " + name + condition.text + " from " + History.seconds(invokedNanos)
                + (isDecided() ? " to " + History.seconds(endedNanos) : "") + ": " + result
                + (shown == null ? "" : (showsOldValue ? " over " : " ") + new TreeSet<>(shown));
    }
}
