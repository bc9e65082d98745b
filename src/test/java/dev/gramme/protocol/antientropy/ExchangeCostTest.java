package dev.gramme.protocol.antientropy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExchangeCostTest {
    private static final int KEYS = 20_000;
    private static final int PARTITIONS = 256;

    @Test
    void the_cost_of_an_exchange_follows_the_difference_and_not_the_data() {
        ExchangeCost cost = new ExchangeCost(KEYS);
        long equal = cost.repair(0, 2);
        assertTrue(equal < 64 * PARTITIONS, () -> equal + " bytes where nothing differs");
        long one = cost.repair(1, 3) - equal;
        assertTrue(one < 2_048, () -> one + " bytes for one key");
        long hundred = cost.repair(100, 4) - equal;
        assertTrue(hundred < 100 * 2_048, () -> hundred + " bytes for a hundred keys");
        long all = cost.repair(KEYS, 5);
        long copy = cost.fullCopy();
        assertTrue(all < 3 * copy, () -> all + " bytes where all differs, " + copy + " for a full copy");
    }
}
