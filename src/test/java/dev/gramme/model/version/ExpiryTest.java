package dev.gramme.model.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryTest {
    private static final long NOON = 1_800_000_000_000L;

    private final VersionSet bootIds = VersionSet.EMPTY.put(CausalContext.EMPTY, version(1, 10, 0));
    private final VersionSet expires = VersionSet.EMPTY.put(CausalContext.EMPTY, version(2, 20, NOON));

    @Test
    void a_value_is_visible_until_the_millisecond_of_its_expiry() {
        assertEquals(1, expires.unexpired(NOON - 1).siblings().size());
        assertEquals(0, expires.unexpired(NOON).siblings().size());
        assertEquals(0, expires.unexpired(Long.MAX_VALUE).siblings().size());
    }

    @Test
    void a_state_without_expired_values_is_returned_unchanged() {
        assertSame(bootIds, bootIds.unexpired(Long.MAX_VALUE));
        assertSame(expires, expires.unexpired(NOON - 1));
    }

    @Test
    void an_expired_value_is_hidden_and_the_context_still_covers_it() {
        VersionSet shown = expires.unexpired(NOON);
        assertEquals(expires.context(), shown.context());
        VersionSet replaced = expires.put(shown.context(), version(3, 30, 0));
        assertEquals(List.of(new Dot(3, 3)), dots(replaced));
    }

    @Test
    void the_siblings_of_an_expired_value_stay_visible() {
        VersionSet both = bootIds.merge(expires).resolve(ConflictPolicy.SIBLINGS);
        assertEquals(2, both.unexpired(NOON - 1).siblings().size());
        assertEquals(List.of(new Dot(1, 1)), dots(both.unexpired(NOON)));
    }

    @Test
    void if_the_last_write_wins_the_value_before_an_expired_one_does_not_come_back() {
        VersionSet winner = bootIds.merge(expires).resolve(ConflictPolicy.LAST_WRITE_WINS);
        assertEquals(List.of(new Dot(2, 2)), dots(winner));
        assertTrue(winner.unexpired(NOON).siblings().isEmpty());
    }

    @Test
    void a_late_copy_of_an_expired_value_that_was_replaced_does_not_bring_it_back() {
        VersionSet replaced = expires.put(expires.unexpired(NOON).context(), version(3, 30, 0));
        assertEquals(replaced, replaced.merge(expires));
        assertEquals(replaced, expires.merge(replaced));
    }

    @Test
    void tombstones_can_not_expire_and_values_not_before_1970() {
        assertThrows(IllegalArgumentException.class, () -> Content.delete().withExpiry(NOON));
        Content value = Content.value(Bytes.utf8("v"), "");
        assertThrows(IllegalArgumentException.class, () -> value.withExpiry(-1));
        assertSame(value, value.withExpiry(0));
    }

    private static List<Dot> dots(VersionSet state) {
        return state.siblings().stream().map(Version::dot).toList();
    }

    private static Version version(int number, long time, long expiresMillis) {
        Content content = Content.value(Bytes.utf8("v" + number), "text/plain").withExpiry(expiresMillis);
        return new Version(new Dot(number, number), time, content);
    }
}
