package dev.gramme.protocol.core.pending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.message.RepairRequest;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.Test;

class DeferredRequestsTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final DeferredRequests<RepairRequest.TreeNodes> held = new DeferredRequests<>();

    @Test
    void requests_are_taken_in_the_order_in_which_they_came() {
        held.add(A, about(1, 10), 0);
        held.add(B, about(1, 11), 0);
        held.add(A, about(2, 12), 0);
        assertEquals(10, held.removeFirst().request().id());
        assertEquals(B, held.removeFirst().from());
        assertEquals(12, held.removeFirst().request().id());
        assertTrue(held.isEmpty());
        assertThrows(NoSuchElementException.class, held::removeFirst);
    }

    @Test
    void a_repeated_request_takes_the_place_of_the_first_one() {
        held.add(A, about(1, 10), 0);
        held.add(B, about(1, 11), 0);
        held.add(A, about(1, 12), 5);
        assertEquals(12, held.removeFirst().request().id());
        assertEquals(11, held.removeFirst().request().id());
        assertTrue(held.isEmpty());
    }

    @Test
    void old_requests_are_removed_wherever_they_stand() {
        held.add(A, about(1, 10), -100);
        held.add(B, about(1, 11), -90);
        held.add(A, about(1, 12), -50);
        assertEquals(
                List.of(11L),
                held.removeOlderThan(80, -10).stream()
                        .map(h -> h.request().id())
                        .toList());
        assertEquals(12, held.removeFirst().request().id());
    }

    @Test
    void beyond_the_limit_only_repeated_requests_are_taken() {
        for (int i = 0; i < DeferredRequests.MAX_REQUESTS; i++) {
            assertTrue(held.add(A, about(i, i), 0));
        }
        assertFalse(held.add(B, about(0, 100), 0));
        assertTrue(held.add(A, about(0, 101), 0));
    }

    private static RepairRequest.TreeNodes about(int partition, long id) {
        return new RepairRequest.TreeNodes(id, partition, 7, 0, List.of(0), 0, PurgeFence.NONE);
    }
}
