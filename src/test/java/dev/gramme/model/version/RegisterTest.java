package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
