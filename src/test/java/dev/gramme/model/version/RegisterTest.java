package dev.gramme.model.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RegisterTest {
    /** Returns a plain state, a promise, or an accepted state with a promise. A ballot always has the same value. */
    private static VersionSet state(Random random) {
        int accepted = random.nextInt(4);
        VersionSet plain = random.nextBoolean() ? VersionSet.EMPTY : Register.alone(version(10 + random.nextInt(2)));
        VersionSet state = accepted == 0
                ? plain
                : Register.proposed(
                        new Ballot(accepted, 1, 1),
                        version(accepted),
                        Bytes.utf8("requests " + accepted),
                        null,
                        Bytes.EMPTY);
        return random.nextBoolean() ? state : Register.promising(state, new Ballot(1 + random.nextInt(5), 2, 0));
    }

    private static Version version(int number) {
        return new Version(new Dot(number, 1), number, Content.value(Bytes.utf8("v" + number), "text/plain"));
    }

    @Test
    void copies_merge_in_any_order_to_the_highest_ballots() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            VersionSet a = state(random);
            VersionSet b = state(random);
            VersionSet c = state(random);
            VersionSet both = a.mergeAndRemember(b);

            assertEquals(both, b.mergeAndRemember(a));
            assertEquals(both, both.merge(a));
            assertEquals(both.merge(c), a.merge(b.merge(c)));
            assertEquals(
                    Register.of(a).accepted().max(Register.of(b).accepted()),
                    Register.of(both).accepted());
            assertEquals(
                    Register.of(a).promised().max(Register.of(b).promised()),
                    Register.of(both).promised());
        }
    }

    @Test
    void copies_that_a_fault_has_made_differ_at_one_ballot_converge() {
        Ballot ballot = new Ballot(1, 1, 1);
        KeyLock lock = new KeyLock(Bytes.utf8("t"), new Dot(1, 1), new Dot(1, 2));
        VersionSet whole = Register.proposed(ballot, version(1), Bytes.utf8("requests"), lock, Bytes.utf8("changes"));
        VersionSet emptied = Register.proposed(ballot, version(1), Bytes.EMPTY, null, Bytes.EMPTY);

        assertEquals(whole, whole.merge(emptied));
        assertEquals(whole, emptied.merge(whole));
    }

    @Test
    void a_promise_does_not_make_a_plain_value_pass_for_a_decided_one() {
        Ballot ballot = new Ballot(1, 1, 1);
        VersionSet plain = Register.alone(version(1));

        assertThat(List.of(plain, Register.promising(plain, ballot))).allMatch(Register::hasPlainValue);
        assertThat(List.of(
                        Register.promising(VersionSet.EMPTY, ballot),
                        Register.proposed(ballot, version(1), Bytes.EMPTY, null, Bytes.EMPTY)))
                .noneMatch(Register::hasPlainValue);
    }
}
