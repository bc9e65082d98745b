package dev.gramme.protocol.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FormerMembersTest {
    private static final Dot FIRST = new Dot(1, 5);
    private static final Dot SECOND = new Dot(2, 7);

    @Test
    void last_dots_are_forgotten_once_the_times_of_versions_tell_enough() {
        FormerMembers former = new FormerMembers();
        former.left(new NodeId("n1"), CausalContext.of(FIRST), 0);
        former.left(new NodeId("n2"), CausalContext.of(SECOND), TimeUnit.MINUTES.toNanos(30));
        assertEquals(CausalContext.of(FIRST).withUpTo(SECOND), former.lastDots(TimeUnit.MINUTES.toNanos(60)));
        assertEquals(CausalContext.of(SECOND), former.lastDots(TimeUnit.MINUTES.toNanos(61)));
    }
}
