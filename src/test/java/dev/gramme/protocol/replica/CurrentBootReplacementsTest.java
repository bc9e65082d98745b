package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import org.junit.jupiter.api.Test;

class CurrentBootReplacementsTest {
    private static final long OTHER = 1;
    private static final long OWN = 2;
    private static final Key KEY = Key.of("b", "k");
    private static final VersionSet OLD = VersionSet.EMPTY.put(CausalContext.EMPTY, version(OTHER, 1));

    private final CurrentBootReplacements replacements = new CurrentBootReplacements(dot -> dot.actor() == OWN);
    private long counter;

    @Test
    void a_sibling_that_arrives_after_a_write_has_replaced_everything_needs_no_entry() {
        VersionSet own = write(KEY, OLD, OLD.context());

        write(KEY, own.put(CausalContext.EMPTY, version(OTHER, 2)), CausalContext.EMPTY);

        assertThat(replacements.replacedIn(KEY)).isNull();
    }

    @Test
    void the_first_entries_stay_when_the_memory_is_full() {
        write(KEY, OLD, CausalContext.EMPTY);

        Key refused = fill();

        assertThat(replacements.replacedIn(KEY)).isEqualTo(CausalContext.EMPTY);
        assertThat(replacements.replacedIn(refused)).isNull();
    }

    @Test
    void a_write_that_replaces_the_older_siblings_frees_their_entry() {
        Key large = Key.of("b", "k".repeat(100));
        VersionSet both = write(large, OLD, CausalContext.EMPTY);
        Key refused = fill();

        write(large, both, both.context());
        write(refused, OLD, CausalContext.EMPTY);

        assertThat(replacements.replacedIn(large)).isNull();
        assertThat(replacements.replacedIn(refused)).isNotNull();
    }

    /** Writes more keys than fit, and returns the last one. */
    private Key fill() {
        Key key = KEY;
        for (int i = 0; i < CurrentBootReplacements.MAX_BYTES / 200; i++) {
            key = Key.of("b", "k" + i);
            write(key, OLD, CausalContext.EMPTY);
        }
        return key;
    }

    private VersionSet write(Key key, VersionSet before, CausalContext seen) {
        VersionSet after = before.put(seen, version(OWN, ++counter));
        replacements.written(key, before, seen, after);
        return after;
    }

    private static Version version(long actor, long counter) {
        return new Version(new Dot(actor, counter), counter, Content.value(Bytes.utf8("v"), ""));
    }
}
