package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Two different versions under one dot. That happens only if memory fails before a checksum is computed. */
class AlteredVersionsTest {
    private static final Dot DOT = new Dot(0xa, 1);

    /** Each differs from the first one in one part. */
    private static final List<Version> ALTERED = List.of(
            version(7, Content.value(Bytes.utf8("value"), "text/plain"), false),
            version(7, Content.value(Bytes.utf8("vAlue"), "text/plain"), false),
            version(7, Content.value(Bytes.utf8("value"), "text/pl4in"), false),
            version(8, Content.value(Bytes.utf8("value"), "text/plain"), false),
            version(7, Content.value(Bytes.utf8("value"), "text/plain"), true),
            version(7, Content.value(Bytes.utf8("value"), "text/plain").withExpiry(9), false),
            version(7, Content.value(Bytes.utf8("value"), "text/plain").withIdempotencyKey(Bytes.utf8("k")), false),
            version(7, withMetadata("name", "one"), false),
            version(7, withMetadata("name", "two"), false),
            version(7, withMetadata("nama", "two"), false),
            version(7, Content.delete(), false));

    private static Version version(long time, Content content, boolean contiguous) {
        return new Version(DOT, time, content, contiguous);
    }

    private static Content withMetadata(String name, String value) {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put(name, value);
        return new Content(false, Bytes.utf8("value"), "text/plain", metadata, Bytes.EMPTY);
    }

    private static VersionSet state(Version version) {
        return new VersionSet(CausalContext.of(DOT), List.of(version));
    }

    @Test
    void replicas_with_different_versions_of_one_dot_choose_the_same_one() {
        for (Version one : ALTERED) {
            for (Version other : ALTERED) {
                VersionSet merged = state(one).merge(state(other));
                assertEquals(merged, state(other).merge(state(one)));
                assertEquals(merged, merged.merge(state(one)).merge(state(other)));
                for (Version third : ALTERED) {
                    assertEquals(
                            merged.merge(state(third)),
                            state(one).merge(state(other).merge(state(third))));
                }
            }
        }
    }

    @Test
    void states_with_different_versions_of_one_dot_contradict_each_other() {
        for (Version one : ALTERED) {
            for (Version other : ALTERED) {
                assertEquals(one != other, state(one).contradicts(state(other)));
                assertEquals(one != other, !state(one).equals(state(other)));
            }
        }
    }

    @Test
    void a_renewed_version_does_not_contradict_and_its_later_expiry_holds() {
        Content value = Content.value(Bytes.utf8("value"), "text/plain");
        VersionSet before = state(version(7, value.withExpiry(9), false));
        VersionSet renewed = before.renewed(12, 8);
        assertFalse(before.contradicts(renewed));
        assertFalse(renewed.contradicts(before));
        assertEquals(renewed, before.merge(renewed));
        assertEquals(renewed, renewed.merge(before));
        assertEquals(before, before.renewed(12, 9));
    }

    @Test
    void states_with_different_dots_do_not_contradict_each_other() {
        VersionSet first = state(ALTERED.getFirst());
        VersionSet second = first.put(
                CausalContext.EMPTY, new Version(new Dot(0xb, 1), 9, Content.value(Bytes.utf8("b"), "text/plain")));
        assertFalse(first.contradicts(second));
        assertFalse(second.contradicts(first));
        assertFalse(first.contradicts(VersionSet.EMPTY));
        assertTrue(second.contradicts(state(ALTERED.get(1))));
        assertNotEquals(first, second);
    }
}
