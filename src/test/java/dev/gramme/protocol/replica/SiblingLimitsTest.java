package dev.gramme.protocol.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Puts that would make the state of a key too large are refused. */
class SiblingLimitsTest {
    private static final int ACTOR = 7;

    @Test
    void the_last_sibling_within_the_limit_is_accepted_and_the_next_one_refused() {
        assertEquals("", rejection(siblings(SiblingLimits.MAX_SIBLINGS - 1, 1), CausalContext.EMPTY, 1));
        assertTrue(rejection(siblings(SiblingLimits.MAX_SIBLINGS, 1), CausalContext.EMPTY, 1)
                .contains("129"));
    }

    @Test
    void a_put_that_leaves_fewer_siblings_is_accepted_even_above_the_limit() {
        VersionSet merged = siblings(SiblingLimits.MAX_SIBLINGS + 50, 1);
        assertEquals("", rejection(merged, CausalContext.of(new Dot(ACTOR, 2)), 1));
        assertTrue(!rejection(merged, CausalContext.of(new Dot(ACTOR, 1)), 1).isEmpty());
    }

    @Test
    void above_the_byte_limit_only_a_put_that_shrinks_the_state_is_accepted() {
        VersionSet large = siblings(3, SiblingLimits.MAX_STATE_BYTES / 3);
        assertTrue(rejection(large, CausalContext.EMPTY, 1_000).contains("bytes"));
        assertEquals("", rejection(large, CausalContext.of(new Dot(ACTOR, 1)), 1_000));
    }

    @Test
    void a_single_value_has_no_limit_here() {
        VersionSet one = siblings(1, 10);
        assertEquals("", rejection(one, one.context(), SiblingLimits.MAX_STATE_BYTES * 2));
        assertEquals("", rejection(VersionSet.EMPTY, CausalContext.EMPTY, SiblingLimits.MAX_STATE_BYTES * 2));
    }

    @Test
    void last_write_wins_has_no_limit() {
        ConflictPolicy policy = ConflictPolicy.LAST_WRITE_WINS;
        assertEquals(
                Optional.empty(), SiblingLimits.rejection(siblings(500, 1), CausalContext.EMPTY, content(1), policy));
    }

    private static String rejection(VersionSet before, CausalContext seen, int bytes) {
        return Rejection.toText(SiblingLimits.rejection(before, seen, content(bytes), ConflictPolicy.SIBLINGS));
    }

    private static VersionSet siblings(int count, int bytes) {
        VersionSet state = VersionSet.EMPTY;
        for (int i = 1; i <= count; i++) {
            state = state.put(CausalContext.EMPTY, new Version(new Dot(ACTOR, i), i, content(bytes)));
        }
        return state;
    }

    private static Content content(int bytes) {
        return Content.value(Bytes.of(new byte[bytes]), "");
    }
}
