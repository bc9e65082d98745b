package dev.gramme.sim.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.protocol.strong.RememberedWrite;
import dev.gramme.sim.history.StrongOperation.Condition;
import dev.gramme.sim.history.StrongOperation.Kind;
import dev.gramme.sim.history.StrongOperation.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProposedWritesTest {
    private final List<StrongOperation> history = new ArrayList<>();
    private ProposedWrites proposed = new ProposedWrites();

    private StrongOperation sent(Kind kind, String name, Condition condition, long nanos) {
        StrongOperation operation = new StrongOperation(name, kind, condition, nanos);
        operation.sent();
        history.add(operation);
        return operation;
    }

    private StrongOperation put(String name, long nanos) {
        return sent(Kind.PUT, name, Condition.NONE, nanos);
    }

    private void read(long nanos, String name) {
        sent(Kind.READ, "read", Condition.NONE, nanos).answered(Result.DONE, Set.of(name), nanos + 1);
    }

    private void propose(long nanos, String... names) {
        proposed.recordProposal(
                Stream.of(names)
                        .map(name -> new RememberedWrite(ReplacedWrite.hash(Bytes.utf8(name)), /* seconds= */ 0))
                        .toList(),
                nanos);
    }

    private boolean isExplained() {
        return Linearization.violation(proposed.narrow(history, history)).isEmpty();
    }

    @Test
    void a_proposal_does_not_explain_a_read_that_ended_before_the_write_began() {
        propose(0, "a");
        read(1, "a");
        put("a", 3);
        assertFalse(isExplained());
    }

    @Test
    void a_proposal_does_not_explain_the_value_of_a_failed_write() {
        put("a", 0).answered(Result.FAILED, null, 2);
        propose(1, "a");
        read(3, "a");
        assertFalse(isExplained());
    }

    @Test
    void a_write_may_act_long_after_its_proposal_if_no_other_has_succeeded() {
        put("a", 0).answered(Result.DONE, null, 2);
        propose(1, "a");
        put("b", 3);
        propose(4, "a", "b");
        read(5, "a");
        read(100, "b");
        assertTrue(isExplained());
    }

    @Test
    void a_write_whose_proposal_was_lost_may_act_in_a_later_one() {
        put("a", 0);
        propose(1, "a");
        put("b", 2).answered(Result.DONE, null, 4);
        propose(3, "b");
        read(5, "b");
        propose(7, "b", "a");
        read(8, "a");
        assertTrue(isExplained());
    }

    @Test
    void hundreds_of_undecided_writes_do_not_use_up_the_steps_of_the_search() {
        for (int seed = 0; seed < 20; seed++) {
            history.clear();
            proposed = new ProposedWrites();
            runSingleCopy(new Random(seed));
            assertEquals(
                    Optional.empty(), Linearization.violation(proposed.narrow(history, history)), "history " + seed);

            // Nothing explains this read, so the search must try every way that there is.
            read(10_000, "never written");
            String found =
                    Linearization.violation(proposed.narrow(history, history)).orElseThrow();
            assertTrue(found.startsWith("no order explains"), found);
        }
    }

    /** Half of the operations get no answer. Some of those were sent long ago, and some lose their proposals. */
    private void runSingleCopy(Random random) {
        List<Set<String>> values = new ArrayList<>(List.of(Set.of()));
        List<String> applied = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            List<Condition> conditions = List.of(
                    Condition.ABSENT,
                    Condition.hasFewerThan(4),
                    Condition.is(values.get(Math.max(0, values.size() - 1 - random.nextInt(3)))));
            Condition condition =
                    kind == Kind.READ || random.nextBoolean() ? Condition.NONE : conditions.get(random.nextInt(3));
            boolean isAnswered = random.nextBoolean();
            long nanos = 10L * i;
            StrongOperation operation = sent(kind, "w" + i, condition, nanos - random.nextInt(isAnswered ? 40 : 3_000));
            Set<String> before = values.getLast();
            Set<String> after = operation.after(before);
            if (after != null && kind != Kind.READ) {
                applied.add(operation.name());
                propose(nanos, applied.toArray(String[]::new));
                if (isAnswered || random.nextBoolean()) {
                    values.add(after);
                } else {
                    applied.removeLast();
                }
            }
            if (isAnswered) {
                operation.answered(
                        after == null ? Result.REFUSED : Result.DONE,
                        kind == Kind.READ ? before : null,
                        nanos + random.nextInt(40));
            }
        }
    }
}
