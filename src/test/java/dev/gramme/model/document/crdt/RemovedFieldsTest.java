package dev.gramme.model.document.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.ClientContext;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovedFieldsTest {
    private final Replica.Clock clock = new Replica.Clock();
    private final Replica one = new Replica(1, clock);
    private final Replica other = new Replica(2, clock);

    private boolean holds(Replica replica, String text) {
        return replica.state.siblings().stream()
                .anyMatch(sibling ->
                        new String(sibling.content().value().array(), StandardCharsets.ISO_8859_1).contains(text));
    }

    private void forget(Replica replica, long beforeMillis) {
        replica.state = RemovedFields.forget(replica.state, ConflictPolicy.MERGE, beforeMillis, clock.wallMillis + 1);
    }

    @Test
    void a_removed_field_is_forgotten_without_a_change_that_clients_could_notice() {
        one.patch("{'set':{'/passport':'secret','/name':'ann'},'increment':{'/visits':1}}");
        one.patch("{'remove':['/passport','/visits'],'increment':{'/sum':1}}", "once");
        ClientContext read = one.context();
        VersionSet before = one.state;
        assertTrue(holds(one, "secret"));

        forget(one, clock.wallMillis + 1);

        assertFalse(holds(one, "secret") || holds(one, "passport") || holds(one, "visits"));
        assertThat(RemovedFields.timesIn(one.state, ConflictPolicy.MERGE)).isEmpty();
        assertEquals(one.state, before.merge(one.state));
        assertFalse(before.contradicts(one.state));
        one.patch("{'remove':['/passport','/visits'],'increment':{'/sum':1}}", "once");
        one.put("{'name':'Ann','sum':1}", read);
        assertEquals("{'name':'Ann','sum':1}", one.read().replace('"', '\''));
    }

    @Test
    void a_later_removal_stays_and_is_reported_with_its_time() {
        one.patch("{'set':{'/a':'first','/b':'second','/c':0}}");
        one.patch("{'remove':['/a']}");
        one.patch("{'remove':['/b']}");

        forget(one, clock.wallMillis);

        assertFalse(holds(one, "first"));
        assertTrue(holds(one, "second"));
        assertThat(RemovedFields.timesIn(one.state, ConflictPolicy.MERGE)).containsOnly(clock.wallMillis);
    }

    @Test
    void a_document_that_has_only_grown_is_not_written_again() {
        one.patch("{'set':{'/address/city':'Ghent'},'increment':{'/visits':1}}");
        one.patch("{'set':{'/address/street':'Main'},'increment':{'/visits':1}}");
        VersionSet before = one.state;

        forget(one, clock.wallMillis + 1);

        assertSame(before, one.state);
    }

    @Test
    void a_concurrent_sibling_forgets_the_field_too_and_no_change_is_lost_if_one_sibling_is_replaced() {
        one.patch("{'set':{'/passport':'secret'}}");
        other.receive(one);
        one.patch("{'remove':['/passport'],'set':{'/a':1}}");
        other.patch("{'set':{'/b':2}}");
        one.receive(other);

        forget(one, clock.wallMillis + 1);
        assertFalse(holds(one, "secret"));

        other.patch("{'set':{'/c':3}}");
        one.receive(other);
        assertEquals("{'a':1,'b':2,'c':3}", one.read().replace('"', '\''));
    }

    @Test
    void a_sibling_that_is_not_json_stays_as_it_is_and_is_not_reported() {
        one.patch("{'set':{'/passport':'secret','/name':'ann'}}");
        one.patch("{'remove':['/passport']}");
        Content text = Content.value(Bytes.utf8("not JSON"), "text/plain");
        Version plain = new Version(new Dot(2, 1), HybridLogicalClock.firstOf(clock.wallMillis), text);
        other.state = VersionSet.EMPTY.put(CausalContext.EMPTY, plain);
        one.receive(other);
        other.receive(one);

        forget(one, clock.wallMillis + 1);
        other.receive(one);

        for (Replica replica : List.of(one, other)) {
            assertThat(shown(replica, ConflictPolicy.MERGE)).containsExactlyInAnyOrder("{'name':'ann'}", "not JSON");
            assertFalse(holds(replica, "secret"));
            assertThat(RemovedFields.timesIn(replica.state, ConflictPolicy.MERGE))
                    .isEmpty();
        }
    }

    @Test
    void siblings_keep_their_own_fields_in_a_bucket_that_no_longer_merges_them() {
        one.patch("{'set':{'/a':'first'}}");
        other.patch("{'set':{'/b':'second'}}");
        one.patch("{'remove':['/a'],'set':{'/c':1}}");
        other.patch("{'remove':['/b'],'set':{'/d':2}}");
        one.state = one.state.merge(other.state);

        long nowMillis = clock.wallMillis + 1;
        one.state = RemovedFields.forget(one.state, ConflictPolicy.SIBLINGS, nowMillis, nowMillis);

        assertThat(shown(one, ConflictPolicy.SIBLINGS)).containsExactlyInAnyOrder("{'c':1}", "{'d':2}");
        assertFalse(holds(one, "first") || holds(one, "second"));
        assertThat(shown(one, ConflictPolicy.MERGE)).containsExactly("{'c':1,'d':2}");
    }

    private List<String> shown(Replica replica, ConflictPolicy policy) {
        return DocumentState.resolve(replica.state, policy, clock.wallMillis).values().stream()
                .map(value -> value.content().value().text().replace('"', '\''))
                .toList();
    }
}
