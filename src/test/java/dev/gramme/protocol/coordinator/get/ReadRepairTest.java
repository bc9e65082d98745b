package dev.gramme.protocol.coordinator.get;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** A get repairs a replica only if it lacks something that no put brings. */
class ReadRepairTest {
    private static final long YOUNG_MILLIS = 1_000;
    private static final VersionSet OLD = written(1, YOUNG_MILLIS - 1);
    private static final VersionSet YOUNG = written(2, YOUNG_MILLIS);
    private static final VersionSet BOTH = OLD.merge(YOUNG);

    private static VersionSet written(long actor, long millis) {
        Content content = new Content(false, Bytes.utf8("v"), "", Collections.emptySortedMap(), Bytes.EMPTY);
        return VersionSet.EMPTY.put(
                CausalContext.EMPTY, new Version(new Dot(actor, 1), HybridLogicalClock.firstOf(millis), content));
    }

    @Test
    void a_young_version_comes_with_its_put() {
        assertTrue(ReadRepair.isBeingWritten(OLD, BOTH, YOUNG_MILLIS));
    }

    @Test
    void an_older_version_is_repaired_with_a_younger_one() {
        assertFalse(ReadRepair.isBeingWritten(YOUNG, BOTH, YOUNG_MILLIS));
        assertFalse(ReadRepair.isBeingWritten(VersionSet.EMPTY, BOTH, YOUNG_MILLIS));
    }

    @Test
    void a_version_that_was_replaced_long_ago_is_repaired() {
        VersionSet deleted = new VersionSet(BOTH.context(), YOUNG.siblings());
        assertFalse(ReadRepair.isBeingWritten(BOTH, deleted, YOUNG_MILLIS));
    }
}
