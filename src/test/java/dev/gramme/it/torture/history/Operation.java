package dev.gramme.it.torture.history;

import static dev.gramme.sim.history.History.seconds;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Write;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Something that a client did with one key, and the answers to it. Times count from the beginning of the test. */
public sealed interface Operation {
    /** Stands for the dot of a write whose answer names none. */
    Dot UNKNOWN_DOT = new Dot(0, Long.MAX_VALUE);

    long beganNanos();

    /** Returns one line for a report. */
    String describe();

    /**
     * A value in the answer to a read.
     *
     * @param time its hybrid logical time; only that of a key's latest version is exact
     */
    record Value(String text, Dot dot, long time) {}

    /**
     * The tombstone or expired value that has won in a last-write-wins bucket, as the context of a 404 describes it.
     *
     * @param time its hybrid logical time
     */
    record Hidden(long time, CausalContext context) {}

    /**
     * A put or a delete.
     *
     * @param name its value and idempotency key
     * @param ttlSeconds 0 if the value never expires
     * @param basis the read or write whose context it carries
     */
    record Put(
            String name,
            boolean isDelete,
            int ttlSeconds,
            @Nullable Operation basis,
            List<Write.Attempt> attempts) implements Operation {
        @Override
        public long beganNanos() {
            return attempts.getFirst().invokedNanos();
        }

        /** Whether reads don't show its version, at once or after a while. */
        boolean vanishes() {
            return isDelete || ttlSeconds > 0;
        }

        /** Whether no node can still carry out one of its attempts. */
        boolean hasEnded() {
            return attempts.stream()
                    .map(Write.Attempt::outcome)
                    .allMatch(outcome -> outcome instanceof PutOutcome.Written || outcome instanceof PutOutcome.Failed);
        }

        @Override
        public String describe() {
            return (isDelete ? "delete " : "put ") + name + (ttlSeconds > 0 ? " for " + ttlSeconds + " s" : "")
                    + (basis == null ? " without a context" : " with the context of " + seconds(basis.beganNanos()))
                    + ": " + outcomes(attempts);
        }
    }

    /**
     * A read that was answered.
     *
     * @param isFinal whether the faults were over, and the cluster had converged
     */
    record Get(
            NodeId asked,
            int r,
            boolean strict,
            boolean isFinal,
            long beganNanos,
            long endedNanos,
            List<Value> values,
            @Nullable Hidden hidden)
            implements Operation {
        public Get(
                NodeId asked,
                int r,
                boolean strict,
                boolean isFinal,
                long beganNanos,
                long endedNanos,
                List<Value> values) {
            this(asked, r, strict, isFinal, beganNanos, endedNanos, values, null);
        }

        @Override
        public String describe() {
            return (isFinal ? "final " : "") + (strict ? "strict " : "") + "get at " + asked + " until "
                    + seconds(endedNanos) + ": "
                    + values.stream()
                            .map(value -> value.text() + " as " + value.dot())
                            .toList()
                    + (hidden == null ? "" : ", with the context " + hidden.context());
        }
    }

    /**
     * A change of a document. Each adds its name to the set {@code items}. A PUT, and a PATCH with an element, also
     * adds an object with that name to the set {@code lines}.
     *
     * @param number counts the changes of this document, from 0; higher than those of all that its basis shows
     * @param element what an ADD also adds to the items, a DISCARD discards from them, or a PUT leaves out of the
     *     lines; empty for nothing
     * @param basis the read that a PUT writes back; null for a PATCH, which also increments {@code count}
     */
    record Edit(
            int number,
            DocumentChange.Kind kind,
            String element,
            @Nullable Get basis,
            List<Write.Attempt> attempts) implements Operation {
        @Override
        public long beganNanos() {
            return attempts.getFirst().invokedNanos();
        }

        @Override
        public String describe() {
            return "change w" + number + ", " + kind + " " + element
                    + (basis == null ? "" : " with the context of " + seconds(basis.beganNanos())) + ": "
                    + outcomes(attempts);
        }
    }

    /**
     * A strict listing whose range contains the key.
     *
     * @param asked the node that answered its last page
     * @param times how often it has shown the key
     */
    record Listing(NodeId asked, boolean isFinal, long beganNanos, long endedNanos, int times) implements Operation {
        @Override
        public String describe() {
            return (isFinal ? "final " : "") + "listing at " + asked + " until " + seconds(endedNanos)
                    + ": shows the key " + times + " times";
        }
    }

    /**
     * A background delete whose range contains the key, and which is done.
     *
     * @param acceptedNanos when the client learned that it had begun
     */
    record BackgroundDelete(NodeId asked, long beganNanos, long acceptedNanos) implements Operation {
        @Override
        public String describe() {
            return "background delete, accepted by " + asked + " at " + seconds(acceptedNanos);
        }
    }

    /** The dots of the values that each owner holds in the end. */
    record Holdings(long beganNanos, SortedMap<NodeId, List<Dot>> dots) implements Operation {
        @Override
        public String describe() {
            return "the owners hold " + dots;
        }
    }

    private static String outcomes(List<Write.Attempt> attempts) {
        return attempts.stream()
                .map(attempt -> (attempt.strict() ? "strict " : "") + "at " + attempt.asked() + " until "
                        + seconds(attempt.answeredNanos()) + " " + outcome(attempt.outcome()))
                .collect(Collectors.joining(", then "));
    }

    private static String outcome(@Nullable PutOutcome outcome) {
        return switch (outcome) {
            case null -> "without an answer";
            case PutOutcome.Written written -> written.dot().equals(UNKNOWN_DOT) ? "ok" : "ok as " + written.dot();
            case PutOutcome.Failed failed -> "failed (" + failed.detail() + ")";
            case PutOutcome.Indeterminate unknown -> "indeterminate (" + unknown.detail() + ")";
        };
    }
}
