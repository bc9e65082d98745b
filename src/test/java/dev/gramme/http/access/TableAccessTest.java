package dev.gramme.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.Client;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the REST API too, the name of a table decides who may use its bucket. */
class TableAccessTest {
    private static Client client(String scope) {
        return Client.ofKeys(List.of(new Grant("key", List.of(Permission.READ), List.of(scope))), 0);
    }

    private static String bucketOf(String table) {
        return TableBuckets.next(table, false, Collections.emptySortedMap(), 0);
    }

    @ParameterizedTest
    @CsvSource({
        "d*, pay, false",
        "dynamodb.*, pay, false",
        "dynamodb.pay.*, pay, false",
        "pay, pay.roll, false",
        "pay, pay, true",
        "pa*, pay, true",
        "*, pay, true",
        "pay.roll, pay.roll, true",
        "pay*, payroll-of-the-years-2020-to-2030, true",
        "payroll-of-the-years-2020-to-2030, payroll-of-the-years-2020-to-2030, true",
        "payroll-of-the-years-2020-to-2031, payroll-of-the-years-2020-to-2030, false",
        "payroll-of-the-years-2020-to, payroll-of-the-years-2020-to-2030, false",
        "d*, payroll-of-the-years-2020-to-2030, false"
    })
    void a_scope_matches_the_name_of_the_table(String scope, String table, boolean isAllowed) {
        assertThat(client(scope).may(Permission.READ, bucketOf(table))).isEqualTo(isAllowed);
        assertThat(client(scope).mayForSome(Permission.READ, bucketOf(table))).isEqualTo(isAllowed);
    }

    @Test
    void a_prefix_of_keys_holds_in_the_bucket_of_the_table() {
        assertThat(client("pay/an*").may(Permission.READ, bucketOf("pay"), Bytes.utf8("ann")))
                .isTrue();
        assertThat(client("pay/an*").may(Permission.READ, bucketOf("pay"), Bytes.utf8("bob")))
                .isFalse();
        assertThat(client("pay/an*").mayForSome(Permission.READ, bucketOf("pay")))
                .isTrue();
        assertThat(client("d*/an*").mayForSome(Permission.READ, bucketOf("pay")))
                .isFalse();
    }

    @Test
    void a_table_that_is_named_after_another_one_and_its_hash_is_not_taken_for_it() {
        String name = TableBuckets.prefix("pay")
                .substring(TableBuckets.PREFIX.length())
                .replaceAll("\\.$", "");

        assertThat(client("pay").may(Permission.READ, bucketOf(name))).isFalse();
        assertThat(client(name).may(Permission.READ, bucketOf(name))).isTrue();
    }

    @Test
    void every_bucket_that_could_hold_the_table_counts_and_no_other() {
        assertThatThrownBy(() -> client("d*").require(Permission.READ, TableBuckets.prefix("pay") + "x.y", Bytes.EMPTY))
                .hasMessageContaining("lacks the permission read for the table pay");
        assertThat(client("d*").may(Permission.READ, "dynamodb.notes.old")).isTrue();
    }
}
