package dev.gramme.model.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentExpiryTest {
    private static final String ADMIN = "{\"role\":\"admin\"}";
    private static final String VISIT = "{\"increment\":{\"/visits\":1}}";
    private static final int LIFE_MILLIS = 100;

    private final TestReplica.Time time = new TestReplica.Time();
    private final TestReplica one = new TestReplica(1, time);
    private final TestReplica two = new TestReplica(2, time);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_increment_at_a_node_that_never_saw_an_expired_document_does_not_bring_it_back(boolean isBeforeExpiry) {
        change(one, Change.put(Bytes.utf8(ADMIN)), "", LIFE_MILLIS);
        time.wallMillis += isBeforeExpiry ? 0 : LIFE_MILLIS;
        two.patch(VISIT);
        time.wallMillis += LIFE_MILLIS;
        assertThat(merged()).isEqualTo("{\"visits\":1}");

        one.patch(VISIT);
        assertThat(merged()).isEqualTo("{\"visits\":2}");
    }

    @Test
    void a_change_of_the_expired_document_does_not_show_in_the_next_one() {
        change(one, Change.patch(Bytes.utf8(VISIT)), "", LIFE_MILLIS);
        merged();
        two.patch("{\"set\":{\"/role\":\"admin\"},\"increment\":{\"/visits\":5}}");
        time.wallMillis += LIFE_MILLIS;
        one.patch(VISIT);
        assertThat(merged()).isEqualTo("{\"visits\":1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/visits", ""})
    void a_renewal_keeps_the_changes_that_another_node_made_in_time(String counter) {
        String increment = "{\"increment\":{\"" + counter + "\":1}}";
        change(one, Change.patch(Bytes.utf8(increment)), "", LIFE_MILLIS);
        merged();
        two.patch(increment);
        change(one, Change.RENEWAL, "", 9 * LIFE_MILLIS);
        time.wallMillis += LIFE_MILLIS;
        assertThat(merged()).isEqualTo(counter.isEmpty() ? "2" : "{\"visits\":2}");
    }

    @Test
    void a_renewal_keeps_a_document_that_two_nodes_created_from_one_retried_put() {
        change(one, Change.put(Bytes.utf8(ADMIN)), "login", LIFE_MILLIS);
        change(two, Change.put(Bytes.utf8(ADMIN)), "login", LIFE_MILLIS);
        change(two, Change.RENEWAL, "", 9 * LIFE_MILLIS);
        time.wallMillis += LIFE_MILLIS;
        assertThat(merged()).isEqualTo(ADMIN);
    }

    @Test
    void a_put_writes_what_the_expired_document_held_anew() {
        change(one, Change.put(Bytes.utf8(ADMIN)), "", LIFE_MILLIS);
        time.wallMillis += LIFE_MILLIS;
        one.put(ADMIN, one.context());
        assertThat(one.read()).isEqualTo(ADMIN);
    }

    @Test
    void a_put_that_another_node_repeats_after_the_expiry_keeps_the_whole_document() {
        retryPutAcrossExpiry();
        assertThat(merged()).isEqualTo("{\"cart\":[\"milk\",\"tea\"],\"role\":\"admin\",\"visits\":1}");
    }

    @Test
    void a_delete_after_the_first_attempt_removes_what_the_repeated_put_wrote_anew() {
        retryPutAcrossExpiry();
        change(one, Change.DELETE, "", 9 * LIFE_MILLIS);
        assertThat(merged()).isEqualTo("absent");
    }

    @Test
    void a_put_that_was_repeated_after_the_expiry_expires_whole_with_its_first_attempt() {
        retryPutAcrossExpiry();
        time.wallMillis += 8 * LIFE_MILLIS + LIFE_MILLIS / 2;
        assertThat(merged()).isEqualTo("absent");
    }

    private void retryPutAcrossExpiry() {
        String create = "{\"set\":{\"/role\":\"admin\"},\"increment\":{\"/visits\":1},\"add\":{\"/cart\":[\"tea\"]}}";
        change(one, Change.patch(Bytes.utf8(create)), "", LIFE_MILLIS);
        Change put = Change.put(Bytes.utf8(merged().replace("]", ",\"milk\"]")));
        change(one, put, "retried", 9 * LIFE_MILLIS);
        time.wallMillis += LIFE_MILLIS;
        change(two, put, "retried", 9 * LIFE_MILLIS);
    }

    @Test
    void a_change_that_is_concurrent_with_a_forced_expiry_keeps_the_whole_document() {
        one.put("{\"cart\":\"tea\",\"coupon\":true,\"ends\":1}", CausalContext.EMPTY);
        merged();
        two.patch("{\"set\":{\"/ends\":2}}");
        one.patch("{\"remove\":[\"/coupon\"]}");
        expire(one, one.state);
        assertThat(one.read()).isEqualTo("absent");
        assertThat(merged()).isEqualTo("{\"cart\":\"tea\",\"ends\":2}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_change_after_a_forced_expiry_keeps_the_document_only_if_its_client_had_found_it(boolean wasFound) {
        one.put(ADMIN, CausalContext.EMPTY);
        CausalContext before = one.context();
        expire(one, one.state);
        one.change(TestReplica.change(Change.patch(Bytes.utf8(VISIT)), ""), wasFound ? before : one.context());
        assertThat(one.read()).isEqualTo(wasFound ? "{\"role\":\"admin\",\"visits\":1}" : "{\"visits\":1}");
    }

    @Test
    void a_forced_expiry_is_refused_if_the_document_has_changed_since_it_was_read() {
        one.put(ADMIN, CausalContext.EMPTY);
        VersionSet read = one.state;
        one.patch(VISIT);
        assertThatThrownBy(() -> expire(one, read)).isInstanceOf(RefusedChangeException.class);
    }

    @Test
    void a_change_that_survives_a_delete_still_expires() {
        change(one, Change.put(Bytes.utf8(ADMIN)), "", LIFE_MILLIS);
        CausalContext read = one.context();
        change(one, Change.patch(Bytes.utf8(VISIT)), "", LIFE_MILLIS);
        one.delete(read);
        assertThat(merged()).isEqualTo("{\"visits\":1}");

        time.wallMillis += LIFE_MILLIS;
        assertThat(merged()).isEqualTo("absent");
    }

    private void change(TestReplica replica, Change change, String idempotencyKey, int lifeMillis) {
        replica.change(
                TestReplica.change(change, idempotencyKey).withExpiry(time.wallMillis + lifeMillis), replica.context());
    }

    private void expire(TestReplica replica, VersionSet found) {
        GetOutcome.Read read = new GetOutcome.Read(found, time.wallMillis, null, 1, found, PurgeFence.NONE);
        PutCommand expiry = Expiry.now(Key.of("b", "k"), read, Bytes.EMPTY, RequestOptions.DEFAULT);
        replica.change(expiry.action(), expiry.seen());
    }

    private String merged() {
        one.receive(two);
        two.receive(one);
        assertThat(one.read()).isEqualTo(two.read());
        return one.read();
    }
}
