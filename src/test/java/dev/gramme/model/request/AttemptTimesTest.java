package dev.gramme.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import org.junit.jupiter.api.Test;

/** A last-write-wins key fills its memory before a write is hedged, and its latest write has two duplicates. */
class AttemptTimesTest {
    private static final AttemptTimes HEDGE = new AttemptTimes(1_000, 1_100, 5_000);

    private static VersionSet written(VersionSet state, long actor, String idempotencyKey, long millis) {
        Content content = Content.value(Bytes.utf8("v"), "text/plain").withIdempotencyKey(Bytes.utf8(idempotencyKey));
        Version version = new Version(new Dot(actor, millis), HybridLogicalClock.firstOf(millis), content);
        return state.put(state.context(), version).applyPolicy(ConflictPolicy.LAST_WRITE_WINS);
    }

    /** Write 0 is the hedged one. The state ends with a second duplicate of write 32, from another node. */
    private static VersionSet after(int laterWrites) {
        VersionSet state = VersionSet.EMPTY;
        for (int i = 0; i <= laterWrites; i++) {
            state = written(state, 1, "write " + i, 1_000 + i);
        }
        return state.mergeAndRemember(written(VersionSet.EMPTY, 2, "write 32", 1_050))
                .applyPolicy(ConflictPolicy.LAST_WRITE_WINS);
    }

    @Test
    void a_second_duplicate_of_the_latest_write_does_not_shorten_the_retry_window() {
        assertThat(after(32).replaced().find(Bytes.utf8("write 0"))).isNotNull();
    }

    @Test
    void a_forgotten_write_outranks_no_later_one_although_the_key_has_room_for_an_entry() {
        // Another replica knows that the winning write was replaced once, and this entry pushes out the oldest.
        VersionSet other = written(written(VersionSet.EMPTY, 3, "write 32", 1_040), 3, "", 1_041);
        VersionSet merged = after(33).mergeAndRemember(other).applyPolicy(ConflictPolicy.LAST_WRITE_WINS);

        assertThat(merged.replaced().size()).isEqualTo(31);
        assertThat(HEDGE.earlierVersions(merged, RetryWindow.DEFAULT)).isEmpty();
    }
}
