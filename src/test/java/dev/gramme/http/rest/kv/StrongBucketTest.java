package dev.gramme.http.rest.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Vote;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests for a strong bucket at several nodes, each with the planes of production. */
class StrongBucketTest {
    private static final Key KEY = Key.of("seats", "row-1");
    private static final String SELL = "{\"if\":{\"/left\":{\"atLeast\":1}},\"increment\":{\"/left\":-1}}";

    private final MiniClusterBuckets properties = new MiniClusterBuckets();
    private final IdempotencyKeys idempotencyKeys = new IdempotencyKeys();
    private final MiniCluster five = new MiniCluster(5, 3);
    private final NodeId first = five.owners(KEY).getFirst();
    private final NodeId second = five.owners(KEY).get(1);
    private final NodeId last = five.owners(KEY).getLast();
    private final NodeId outsider = five.nonOwner(KEY);

    @BeforeEach
    void makeStrong() {
        properties.set(BucketProperties.builder("seats")
                .policy(ConflictPolicy.STRONG)
                .quorums(2, 2)
                .time(1)
                .build());
        five.bucket("seats", ConflictPolicy.STRONG);
    }

    private static KvRequest request(boolean mayRead, String... headers) {
        MultiMap all = MultiMap.caseInsensitiveMultiMap().add("Content-Type", "application/json");
        for (int i = 0; i < headers.length; i += 2) {
            all.add(headers[i], headers[i + 1]);
        }
        return new KvRequest(KEY, all, "timeout=2000", null, "/v1/kv/seats/row-1", mayRead, 0);
    }

    private DocumentWrites documents() {
        return new DocumentWrites(properties, properties, properties.limits(), idempotencyKeys);
    }

    private KvWrites writes() {
        return new KvWrites(properties, properties, properties.limits(), idempotencyKeys, documents());
    }

    private static Supplier<Uni<Bytes>> body(String text) {
        return () -> Uni.createFrom().item(Bytes.utf8(text));
    }

    private Reply put(NodeId node, String value, String... headers) {
        KvRequest request = request(true, headers);
        Bytes key = idempotencyKeys.of(request.headers().get(IdempotencyKeys.HEADER));
        return await(writes().put(request, at(node), key, body(value), KvWrites.noContent()));
    }

    private RequestContext at(NodeId node) {
        return RequestContext.ofOneKey(new MiniClusterCoordinator(five, node), Reservation.UNCOUNTED);
    }

    private Reply patch(NodeId node, String change, String... headers) {
        return await(documents().patch(request(true, headers), at(node), body(change)));
    }

    private Reply delete(NodeId node, String... headers) {
        return await(writes().delete(request(true, headers), at(node)));
    }

    private Reply get(NodeId node) {
        return await(new KvReads(new MiniClusterCoordinator(five, node), properties, properties)
                .get(request(true), Reservation.UNCOUNTED));
    }

    private static Reply await(Uni<Reply> reply) {
        return reply.await().atMost(Duration.ofSeconds(5));
    }

    private static String text(Reply reply) {
        return new String(Objects.requireNonNull(reply.body()), StandardCharsets.UTF_8);
    }

    private static String header(Reply reply, String name) {
        String[] found = {""};
        reply.forEachHeader((each, value) -> found[0] = each.equals(name) ? value : found[0]);
        return found[0];
    }

    @Test
    void a_write_without_a_context_replaces_the_value() {
        put(first, "1");
        put(outsider, "2");

        Reply read = get(last);
        assertEquals(200, read.status());
        assertEquals("2", text(read));
    }

    @Test
    void a_retried_append_counts_once() {
        put(first, "{\"log\":[1,1]}");
        patch(second, "{\"append\":{\"/log\":[2,2]}}", "Idempotency-Key", "once");
        patch(outsider, "{\"append\":{\"/log\":[2,2]}}", "Idempotency-Key", "once");

        assertEquals("{\"log\":[1,1,2,2]}", text(get(last)));
    }

    @Test
    void only_the_first_create_succeeds_until_the_key_is_deleted() {
        assertEquals(204, put(outsider, "1", "If-None-Match", "*").status());
        assertEquals(412, put(last, "2", "If-None-Match", "*").status());
        assertEquals(204, delete(second).status());
        assertEquals(204, put(last, "3", "If-None-Match", "*").status());
    }

    @Test
    void an_etag_allows_one_write() {
        String tag = header(put(first, "1"), "ETag");
        assertEquals(tag, header(get(outsider), "ETag"));

        assertEquals(412, put(last, "2", "If-Match", "W/" + tag).status());
        assertEquals(204, put(last, "2", "If-Match", "\"other\", " + tag).status());
        assertEquals(412, put(first, "3", "If-Match", tag).status());
        assertEquals(412, delete(first, "If-Match", tag).status());
        assertEquals("2", text(get(second)));
    }

    @Test
    void an_outdated_context_is_refused() {
        put(first, "1");
        String context = header(get(last), "Gramme-Context");

        assertEquals(204, put(last, "2", "Gramme-Context", context).status());
        Reply late = put(outsider, "3", "Gramme-Context", context);

        assertEquals(412, late.status());
        assertThat(text(late)).contains("outdated", "\"outcome\":\"failed\"");
    }

    @Test
    void a_seat_is_sold_only_while_one_is_left() {
        put(first, "{\"left\":1}");

        Reply sold = patch(outsider, SELL, "Prefer", "return=representation");
        Reply late = patch(last, SELL);

        assertEquals("{\"left\":0}", text(sold));
        assertEquals(header(get(first), "ETag"), header(sold, "ETag"));
        assertEquals(412, late.status());
        assertThat(text(late)).contains("/left atLeast 1 does not hold; the field is 0");
    }

    @Test
    void conditions_on_fields_need_the_permission_to_read() {
        ProblemException refused = assertThrows(
                ProblemException.class, () -> await(documents().patch(request(false), at(first), body(SELL))));

        assertEquals(ProblemKind.RIGHT_MISSING, refused.problem().kind());
    }

    @Test
    void a_client_that_may_not_read_gets_one_refusal_whatever_is_stored() {
        put(first, "{\"salary\":5000,\"name\":\"Ann\"}");
        List<String> changes = List.of(
                "{\"increment\":{\"/salary\":99999999999999994000,\"/name\":1}}",
                "{\"increment\":{\"/salary\":99999999999999996000,\"/name\":1}}",
                "{\"add\":{\"/salary\":1}}",
                "{\"set\":{\"/name/first\":1}}");

        List<Reply> refusals = changes.stream()
                .map(change -> await(documents().patch(request(false), at(first), body(change))))
                .toList();

        assertThat(refusals).allMatch(reply -> reply.status() == 409);
        assertThat(refusals.stream().map(StrongBucketTest::text).distinct()).hasSize(1);
        assertThat(changes.stream().map(change -> text(patch(first, change))).distinct())
                .hasSize(4);
    }

    @Test
    void a_bucket_that_merges_documents_refuses_conditions_on_fields() {
        properties.set(BucketProperties.builder("seats")
                .policy(ConflictPolicy.MERGE)
                .quorums(2, 2)
                .time(2)
                .build());

        ProblemException refused = assertThrows(ProblemException.class, () -> patch(first, SELL));

        assertThat(refused.problem().detail()).contains("needs a strong bucket");
    }

    @Test
    void a_request_whose_result_is_unknown_acts_once_when_it_is_repeated() {
        put(first, "{\"left\":5}");
        five.lost = flight -> flight.message() instanceof Vote;
        Reply unknown = patch(first, SELL, "Idempotency-Key", "once");
        five.heal();
        five.down(first);

        assertThat(text(unknown)).contains("\"outcome\":\"indeterminate\"");
        assertEquals(204, patch(outsider, SELL, "Idempotency-Key", "once").status());
        assertEquals("{\"left\":4}", text(get(last)));
    }

    @Test
    void a_refused_request_stays_refused_when_a_late_duplicate_finds_its_condition_true() {
        put(first, "1");
        assertEquals(
                412,
                put(last, "2", "If-None-Match", "*", "Idempotency-Key", "late").status());
        delete(first);

        assertEquals(
                412,
                put(second, "2", "If-None-Match", "*", "Idempotency-Key", "late")
                        .status());
        assertEquals(404, get(outsider).status());
    }

    @Test
    void after_a_refusal_the_idempotency_key_may_be_used_with_another_condition() {
        String tag = header(put(first, "1"), "ETag");
        assertEquals(
                412,
                put(last, "2", "If-None-Match", "*", "Idempotency-Key", "import")
                        .status());

        assertEquals(
                204,
                put(last, "2", "If-Match", tag, "Idempotency-Key", "import").status());
        assertEquals(422, put(last, "3", "Idempotency-Key", "import").status());
    }

    @Test
    void the_answer_to_a_late_retry_allows_no_further_write() {
        put(first, "1", "Idempotency-Key", "early");
        put(first, "2");

        Reply retry = put(last, "1", "Idempotency-Key", "early");

        assertEquals(204, retry.status());
        assertEquals(412, put(last, "3", "If-Match", header(retry, "ETag")).status());
        assertEquals(
                412,
                put(last, "3", "Gramme-Context", header(retry, "Gramme-Context"))
                        .status());
        assertEquals("2", text(get(first)));
    }

    @Test
    void after_a_long_pause_a_write_is_sent_to_no_further_owner() {
        five.lost = flight -> flight.to().equals(first);
        PutCommand put = five.command(KEY, CausalContext.EMPTY, "1").withTimeoutMillis(30_000);
        long request = five.send(outsider, put);

        five.pause(20_000);
        five.pass(10_010);

        assertThat(five.puts.get(request)).isInstanceOf(PutOutcome.Indeterminate.class);
        assertEquals(404, get(second).status());
    }

    @Test
    void without_a_majority_a_request_fails_at_once_and_says_why() {
        put(first, "1");
        five.down(first);
        five.down(second);

        long request = five.send(outsider, five.command(KEY, CausalContext.EMPTY, "2"));
        Reply read = get(last);

        assertThat(five.puts.get(request)).isInstanceOf(PutOutcome.Failed.class);
        assertEquals(503, read.status());
        assertThat(text(read)).contains("more than half of its owners", first + " can't be reached");
    }

    @Test
    void the_next_owner_takes_over_within_a_second_from_one_that_is_silent() {
        put(first, "1");
        five.silentlyDown(first);

        long request = five.send(outsider, five.command(KEY, CausalContext.EMPTY, "2"));
        five.pass(500);

        assertThat(five.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void later_writes_take_one_round_and_reads_write_nothing() {
        put(outsider, "1");
        put(last, "2");
        put(second, "3");
        get(outsider);
        get(last);

        assertEquals(1, five.count(MetricEvent.STRONG_PREPARED));
        assertEquals(3, five.count(MetricEvent.STRONG_PROPOSED));
    }

    @Test
    void writes_that_wait_for_one_key_share_a_round() {
        put(first, "0");
        five.lost = flight -> flight.message() instanceof Vote;
        List<Long> requests = IntStream.range(0, 20)
                .mapToObj(i -> five.send(first, five.command(KEY, CausalContext.EMPTY, "v" + i)))
                .toList();
        five.heal();
        five.pass(200);

        requests.forEach(request -> assertThat(five.puts.get(request)).isInstanceOf(PutOutcome.Written.class));
        assertEquals(3, five.count(MetricEvent.STRONG_PROPOSED));
        assertEquals("v19", text(get(last)));
    }

    @Test
    void a_read_deletes_an_expired_value_before_it_says_that_it_is_gone() {
        put(first, "1", "Gramme-Ttl", "1");

        assertEquals(404, get(outsider).status());
        assertEquals(List.of(), five.held(last, KEY).values());
    }

    @Test
    void a_restore_keeps_a_newer_value() {
        put(first, "old");
        VersionSet backedUp = five.held(first, KEY);
        put(first, "new");

        five.restore(outsider, List.of(new Message.KeyState(KEY, StateDigest.of(backedUp), backedUp)));
        five.pass(3_000);

        assertEquals(0, five.hints());
        assertEquals("new", text(get(last)));
    }

    @Test
    void a_value_from_before_the_bucket_was_strong_counts() {
        five.bucket("seats", ConflictPolicy.SIBLINGS);
        five.put(first, KEY, CausalContext.EMPTY, "early");
        five.bucket("seats", ConflictPolicy.STRONG);

        assertEquals(412, put(last, "late", "If-None-Match", "*").status());
        assertEquals("early", text(get(outsider)));
    }
}
