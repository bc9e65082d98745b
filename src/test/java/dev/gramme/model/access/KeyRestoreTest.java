package dev.gramme.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Dot;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyRestoreTest {
    private final AccessKey shop = key(1, "shop", true);
    private final AccessKeyTable backup = AccessKeyTable.OPEN.with(shop).with(key(2, "first", false));
    private final AccessKeyTable founded = AccessKeyTable.OPEN.with(key(3, "first", false));

    private static AccessKey key(long actor, String name, boolean signs) {
        Grant grant =
                new Grant(name, new TreeSet<>(Set.of(Permission.READ)), List.of("*"), Grant.NEVER, 0, 0, "", signs);
        return new AccessKey(new Dot(actor, 1), grant, 0, SecretText.hash("secret " + actor));
    }

    private AccessKeyTable rotated(AccessKeyTable table, long actor) {
        return table.rotate(shop, new Dot(actor, 1), SecretText.hash("secret " + actor), 0, 1);
    }

    @Test
    void the_keys_of_both_clusters_work_and_a_repetition_changes_nothing() {
        KeyRestore first = KeyRestore.of(founded, backup);
        assertThat(first.table().keys().values())
                .map(AccessKey::name)
                .containsExactly("shop", "first.restored", "first");
        assertThat(founded.merge(first.table())).isEqualTo(first.table());
        assertThat(KeyRestore.of(first.table(), backup)).isEqualTo(first);
    }

    @Test
    void a_key_stays_revoked_whether_the_cluster_or_a_newer_backup_says_so() {
        for (AccessKeyTable cluster : List.of(
                KeyRestore.of(founded, backup).table().without(shop::equals),
                KeyRestore.of(founded, backup.without(shop::equals)).table())) {
            assertThat(KeyRestore.of(cluster, backup).revoked()).containsExactly("shop");
            assertThat(KeyRestore.of(cluster, backup).table()).isEqualTo(cluster);
        }
    }

    @Test
    void later_secrets_are_added_unless_the_cluster_has_rotated_the_key() {
        AccessKeyTable cluster = KeyRestore.of(founded, backup).table();
        assertThat(KeyRestore.of(cluster, rotated(backup, 7))
                        .table()
                        .keys()
                        .get(shop.id())
                        .secrets())
                .containsKey(new Dot(7, 1));
        for (AccessKeyTable each : List.of(backup, rotated(backup, 7))) {
            assertThat(KeyRestore.of(rotated(cluster, 8), each)
                            .table()
                            .keys()
                            .get(shop.id())
                            .secrets())
                    .containsOnlyKeys(new Dot(8, 1));
        }
    }

    @Test
    void a_key_that_signs_waits_until_its_name_is_free() {
        AccessKey namesake = key(4, "shop", true);
        KeyRestore first = KeyRestore.of(founded.with(namesake), backup);
        assertThat(first.conflicting()).containsExactly("shop");
        assertThat(KeyRestore.of(first.table().without(namesake::equals), backup)
                        .table()
                        .named("shop"))
                .containsExactly(shop);
    }
}
