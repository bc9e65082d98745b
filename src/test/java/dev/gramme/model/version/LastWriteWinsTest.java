package dev.gramme.model.version;

import static dev.gramme.model.version.ConflictPolicy.LAST_WRITE_WINS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LastWriteWinsTest {
    private static final int SEEDS = 500;
    /** Together with their retries, no more than a state remembers. */
    private static final int WRITES = 24;

    @Test
    void replicas_that_receive_the_same_writes_in_any_order_have_equal_states() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<VersionSet> received = new ArrayList<>();
            for (int i = 0; i < WRITES; i++) {
                // Some writes were retried at a second coordinator, so two versions have one key.
                received.add(alone(1 + i, 1 + random.nextInt(1_000), "write " + random.nextInt(WRITES)));
            }
            VersionSet one = merged(received, random);
            VersionSet other = merged(received, random);
            assertEquals(one, other, "seed " + seed);
            assertEquals(one, one.mergeAndRemember(other).applyPolicy(LAST_WRITE_WINS), "seed " + seed);
        }
    }

    @Test
    void an_overridden_write_is_remembered_and_the_later_one_is_not() {
        VersionSet state =
                alone(1, 10, "first").mergeAndRemember(alone(2, 20, "second")).applyPolicy(LAST_WRITE_WINS);
        assertNotNull(state.replaced().find(Bytes.utf8("first")));
        assertNull(state.replaced().find(Bytes.utf8("second")));
    }

    @Test
    void a_write_is_not_replaced_because_one_of_its_two_versions_was_overridden() {
        VersionSet both = alone(1, 10, "retried").mergeAndRemember(alone(2, 20, "retried"));
        VersionSet state = both.applyPolicy(LAST_WRITE_WINS).mergeAndRemember(alone(1, 10, "retried"));
        assertNull(state.applyPolicy(LAST_WRITE_WINS).replaced().find(Bytes.utf8("retried")));
    }

    /** Merges the states one by one, in pairs, and in pairs of pairs, as messages between replicas may arrive. */
    private static VersionSet merged(List<VersionSet> received, Random random) {
        List<VersionSet> remaining = new ArrayList<>(received);
        while (remaining.size() > 1) {
            Collections.shuffle(remaining, random);
            VersionSet merged = remaining
                    .removeLast()
                    .mergeAndRemember(remaining.removeLast())
                    .applyPolicy(LAST_WRITE_WINS);
            remaining.add(merged);
            if (random.nextInt(4) == 0) {
                remaining.add(merged);
            }
        }
        return remaining.getFirst();
    }

    private static VersionSet alone(long actor, long time, String key) {
        Content content = Content.value(Bytes.utf8("v" + actor), "text/plain").withIdempotencyKey(Bytes.utf8(key));
        return VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(actor, 1), time, content));
    }
}
