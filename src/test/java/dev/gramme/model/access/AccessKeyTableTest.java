package dev.gramme.model.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AccessKeyTableTest {
    private static final Bytes HASH = Bytes.utf8("hash");

    @Test
    void no_order_of_messages_brings_back_a_removed_key_or_an_expired_secret() {
        int keysLeft = 0;
        for (int seed = 0; seed < 300; seed++) {
            KeyHistory history = new KeyHistory(seed, AccessKeyTable::merge);
            history.run(60);
            keysLeft += history.settle().keys().size();
        }
        assertTrue(keysLeft > 300, "only " + keysLeft + " keys were left, so little was checked");
    }

    @Test
    void a_merge_that_only_unites_the_keys_is_found() {
        assertThrows(AssertionError.class, () -> {
            for (int seed = 0; seed < 20; seed++) {
                new KeyHistory(seed, AccessKeyTableTest::unite).run(60);
            }
        });
    }

    private static AccessKeyTable unite(AccessKeyTable a, AccessKeyTable b) {
        SortedMap<Dot, AccessKey> keys = new TreeMap<>(a.keys());
        keys.putAll(b.keys());
        return new AccessKeyTable(a.seen().join(b.seen()), keys);
    }

    @Test
    void merging_is_commutative_associative_and_idempotent() {
        for (int seed = 0; seed < 100; seed++) {
            KeyHistory history = new KeyHistory(seed, AccessKeyTable::merge);
            history.run(40);
            AccessKeyTable a = history.tableOf(0);
            AccessKeyTable b = history.tableOf(1);
            AccessKeyTable c = history.tableOf(2);
            assertEquals(a.merge(b), b.merge(a));
            assertEquals(a.merge(b).merge(c), a.merge(b.merge(c)));
            assertEquals(a, a.merge(a));
        }
    }

    @Test
    void a_restart_with_the_first_key_does_not_bring_back_its_former_secret() {
        AccessKey first = new AccessKey(new Dot(1, 1), Grant.everything("first"), 0, HASH);
        AccessKeyTable rotated =
                AccessKeyTable.OPEN.installed(first).rotate(first, new Dot(2, 1), Bytes.utf8("new"), 5, 5);
        assertEquals(rotated, rotated.installed(first));
        assertEquals(rotated, rotated.merge(rotated.installed(first)));
    }

    @Test
    void a_key_that_is_removed_while_another_node_gives_it_a_new_secret_stays_removed() {
        AccessKey key = new AccessKey(new Dot(1, 1), Grant.everything("app"), 0, HASH);
        AccessKeyTable both = AccessKeyTable.OPEN.with(key);
        AccessKeyTable removed = both.without(each -> true);
        AccessKeyTable rotated = both.rotate(key, new Dot(2, 1), HASH, 0, 0);
        assertTrue(removed.merge(rotated).keys().isEmpty());
        assertTrue(rotated.merge(removed).keys().isEmpty());
    }

    @Test
    void a_file_that_is_found_again_does_not_bring_its_key_back() {
        AccessKey key = new AccessKey(new Dot(1, 1), Grant.everything("first"), 0, HASH);
        AccessKeyTable removed = AccessKeyTable.OPEN.with(key).without(each -> true);
        assertEquals(removed, removed.with(key));
    }

    @Test
    void a_table_whose_last_key_was_removed_is_not_open() {
        AccessKey key = new AccessKey(new Dot(1, 1), Grant.everything("first"), 0, HASH);
        assertTrue(AccessKeyTable.OPEN.isOpen());
        assertFalse(AccessKeyTable.OPEN.with(key).without(each -> true).isOpen());
        assertFalse(AccessKeyTable.OPEN.closed(new Dot(5, 1)).isOpen());
    }

    @Test
    void another_secret_in_the_file_of_the_first_key_adds_a_key_and_revokes_none() {
        AccessKey former = new AccessKey(new Dot(1, 1), Grant.everything("first"), 0, HASH);
        AccessKey next = new AccessKey(new Dot(2, 1), Grant.everything("first"), 0, Bytes.utf8("next"));
        assertEquals(
                2,
                AccessKeyTable.OPEN
                        .installed(former)
                        .installed(next)
                        .named("first")
                        .size());
    }
}
