package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.RepairRequest;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    private static RequestIds ids(int loop, long wallMillis) {
        return new RequestIds(loop, 17, 18, new Now(0, wallMillis));
    }

    @Test
    void each_id_is_new_and_names_its_loop_and_its_origin() {
        Set<Long> seen = new HashSet<>();
        for (int loops : new int[] {1, 3, 1 << 16}) {
            int loop = loops - 1;
            RequestIds ids = ids(loop, loops);
            for (int i = 0; i < 10; i++) {
                for (RequestOrigin origin : RequestOrigin.values()) {
                    long id = ids.next(origin);
                    assertTrue(id > 0 && seen.add(id));
                    assertEquals(loop, RequestIds.loopOf(id, loops));
                    assertEquals(loop, RequestIds.loopOf(id | RepairRequest.OF_REBUILD, loops));
                    assertEquals(origin, RequestIds.originOf(id));
                }
            }
        }
    }

    @Test
    void consecutive_ids_spread_over_the_buckets_of_a_hash_table() {
        RequestIds ids = ids(1, 0);
        Set<Integer> buckets = new HashSet<>();
        for (int i = 0; i < 128; i++) {
            buckets.add(Long.hashCode(ids.next(RequestOrigin.COORDINATOR)) & 127);
        }
        assertEquals(128, buckets.size());
    }

    @Test
    void any_number_that_a_peer_may_send_has_a_loop_and_an_origin() {
        for (long id : new long[] {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE}) {
            assertNotNull(RequestIds.originOf(id));
            assertTrue(Set.of(0, 1, 2).contains(RequestIds.loopOf(id, 3)));
        }
    }
}
