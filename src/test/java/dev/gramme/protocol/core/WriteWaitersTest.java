package dev.gramme.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WriteWaitersTest {
    private static final EventContext EVENT = new EventContext(
            NoPurges.cluster(Views.of(
                    Claim.first(1, 1, List.of(new RingMember(new NodeId("a"), "z", 100))), new TreeMap<>())),
            new Now(0, 0),
            new PartialEffects() {});

    private final WriteWaiters waiters = new WriteWaiters();
    private final List<String> told = new ArrayList<>();

    private WriteWaiter named(String name, boolean mayWait) {
        return new WriteWaiter() {
            @Override
            public void persisted(WriteId writeId, EventContext event) {
                told.add(name + " " + writeId);
            }

            @Override
            public boolean mayWaitForDisk() {
                return mayWait;
            }
        };
    }

    @Test
    void all_who_wait_for_a_write_are_told_once_in_the_order_in_which_they_came() {
        for (String name : List.of("a", "b", "c")) {
            waiters.add(new WriteId(7), named(name, false));
        }
        waiters.add(new WriteId(8), named("d", false));
        waiters.persisted(new WriteId(7), EVENT);
        waiters.persisted(new WriteId(7), EVENT);
        assertEquals(List.of("a 7", "b 7", "c 7"), told);
    }

    @Test
    void a_hundred_thousand_may_wait_for_one_write() {
        for (int i = 0; i < 100_000; i++) {
            waiters.add(new WriteId(7), named("a", false));
        }
        waiters.persisted(new WriteId(7), EVENT);
        assertEquals(100_000, told.size());
    }

    @Test
    void the_end_of_a_write_may_wait_for_the_disk_if_one_of_its_waiters_may() {
        waiters.add(new WriteId(7), named("a", false));
        assertFalse(waiters.mayWaitForDisk(new WriteId(7)));
        waiters.add(new WriteId(7), named("b", true));
        waiters.add(new WriteId(7), named("c", false));
        assertTrue(waiters.mayWaitForDisk(new WriteId(7)));
        assertFalse(waiters.mayWaitForDisk(new WriteId(8)));
        waiters.persisted(new WriteId(7), EVENT);
        assertFalse(waiters.mayWaitForDisk(new WriteId(7)));
    }
}
