package dev.gramme.http.rest.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.api.Json;
import dev.gramme.api.Siblings;
import dev.gramme.http.IdempotencyKeys;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of documents by requests to several nodes, each with the replicas of production. */
class DocumentWritesTest {
    private static final Key KEY = Key.of("carts", "ann");
    private static final String ONE_MORE = "{\"increment\":{\"/visits\":1}}";

    private final MiniClusterBuckets properties = new MiniClusterBuckets();
    private final MiniCluster five = new MiniCluster(5, 3);
    private final NodeId first = five.owners(KEY).getFirst();
    private final NodeId last = five.owners(KEY).getLast();
    private final NodeId outsider = five.nonOwner(KEY);

    @BeforeEach
    void merge() {
        properties.set(BucketProperties.builder("carts")
                .policy(ConflictPolicy.MERGE)
                .quorums(2, 2)
                .time(1)
                .build());
        five.bucket("carts", ConflictPolicy.MERGE);
    }

    private static KvRequest request(@Nullable String query, String... headers) {
        MultiMap all = MultiMap.caseInsensitiveMultiMap().add("Content-Type", "application/json");
        for (int i = 0; i < headers.length; i += 2) {
            all.add(headers[i], headers[i + 1]);
        }
        return new KvRequest(KEY, all, query, null, "/v1/kv/carts/ann", true, 0);
    }

    private RequestContext at(NodeId node) {
        return RequestContext.ofOneKey(new MiniClusterCoordinator(five, node), Reservation.UNCOUNTED);
    }

    private Reply patch(NodeId node, String change, String... headers) {
        return patch(node, change, request(null, headers));
    }

    private Reply patch(NodeId node, String change, KvRequest request) {
        DocumentWrites documents =
                new DocumentWrites(properties, properties, properties.limits(), new IdempotencyKeys());
        return await(documents.patch(request, at(node), () -> Uni.createFrom().item(Bytes.utf8(change))));
    }

    private Reply delete(NodeId node, String... headers) {
        return await(RestWrites.of(properties, properties).delete(request(null, headers), at(node)));
    }

    private Reply get(NodeId node) {
        return get(node, "r=3");
    }

    private Reply get(NodeId node, String query) {
        return await(new KvReads(new MiniClusterCoordinator(five, node), properties, properties)
                .get(request(query), Reservation.UNCOUNTED));
    }

    private String document(NodeId node) {
        return new String(Objects.requireNonNull(get(node).body()), StandardCharsets.UTF_8);
    }

    private static <T> T await(Uni<T> reply) {
        return reply.await().atMost(Duration.ofSeconds(5));
    }

    private static @Nullable String header(Reply reply, String name) {
        String[] found = new String[1];
        reply.forEachHeader((each, value) -> found[0] = each.equals(name) ? value : found[0]);
        return found[0];
    }

    /** Changes both sides of a network partition, and heals it. */
    private void changeOnBothSides(Runnable here, Runnable there) {
        five.lost = flight -> flight.from().equals(last) != flight.to().equals(last);
        here.run();
        five.lost = flight -> !flight.from().equals(last) && !flight.to().equals(last);
        there.run();
        five.heal();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # first, second,         seconds left
            60,      60,             50
            60,      20,             20
            never,   60,             60
            60,      never,
            60,      ,               50
            60,      90; extend,     90
            60,      20; extend,     50
            never,   20; extend,
            60,      20;SET,         20
            60,      90; set,        90
            """)
    void a_patch_changes_a_value_and_its_expiry_and_names_the_one_in_force(
            String created, @Nullable String later, @Nullable Integer secondsLeft) {
        long nowMillis = five.wallMillis() + 10_000;
        patch(first, ONE_MORE, "Gramme-Ttl", created);
        five.pass((int) (nowMillis - five.wallMillis()));

        Reply reply = later == null ? patch(last, ONE_MORE) : patch(last, ONE_MORE, "Gramme-Ttl", later);

        String expires = header(reply, "Gramme-Expires");
        assertEquals(
                secondsLeft,
                expires == null ? null : Math.round((Instant.parse(expires).toEpochMilli() - nowMillis) / 1_000f));
        assertEquals(expires, header(get(outsider), "Gramme-Expires"));
        assertEquals("{\"visits\":2}", document(first));
    }

    @Test
    void a_document_keeps_the_stored_form_of_the_previous_release_until_the_cluster_version_has_risen() {
        five.setVersion(ClusterVersion.RISING);
        patch(first, ONE_MORE);
        assertFalse(DocumentState.hasCurrentForm(five.held(first, KEY)));
        assertEquals(6, formatOfBackup());

        five.setVersion(ClusterVersion.V1_0);
        patch(first, ONE_MORE);
        assertTrue(DocumentState.hasCurrentForm(five.held(first, KEY)));
        assertEquals(7, formatOfBackup());
        assertEquals("{\"visits\":2}", document(last));
    }

    private int formatOfBackup() {
        Message.KeyState held = new Message.KeyState(KEY, 0, five.held(first, KEY));
        return new BackupPage(true, List.of(held), true).encode()[0];
    }

    @Test
    void a_delete_beyond_a_network_partition_is_asked_to_read_again() {
        patch(first, ONE_MORE);
        five.lost = flight -> flight.from().equals(last) != flight.to().equals(last);
        patch(first, ONE_MORE);
        String context = Objects.requireNonNull(header(get(first, "r=2"), "Gramme-Context"));
        five.ids.stream().filter(node -> !node.equals(last)).forEach(five::down);

        Reply reply = await(
                RestWrites.of(properties, properties).delete(request("r=1&w=1", "Gramme-Context", context), at(last)));

        assertEquals(412, reply.status());
        five.heal();
        assertEquals("{\"visits\":2}", document(last));
    }

    @Test
    void a_conditional_patch_that_is_retried_at_another_node_counts_once() {
        patch(first, ONE_MORE);
        String tag = Objects.requireNonNull(header(get(first), "ETag"));
        for (NodeId node : new NodeId[] {first, outsider, last}) {
            assertEquals(
                    204,
                    patch(node, ONE_MORE, "If-Match", tag, "Idempotency-Key", "once")
                            .status());
        }
        assertEquals("{\"visits\":2}", document(last));
    }

    @Test
    void a_missing_key_has_no_context_while_a_node_could_take_it_for_none() {
        ClusterView view = five.view();
        for (ClusterVersion version : ClusterVersion.values()) {
            properties.setView(new ClusterView(
                    view.topology(), view.liveness(), new TreeSet<>(), version, new TreeMap<>(), true, view.sites()));
            assertEquals(version.allowsPreviousRelease(), header(get(first), "Gramme-Context") == null, version.name());
        }
    }

    @Test
    void a_put_after_the_404_of_an_expired_document_keeps_the_fields_that_both_have() {
        patch(first, "{\"set\":{\"/role\":\"admin\"}}", "Gramme-Ttl", "1");
        five.pass(1_100);
        Reply notFound = get(first);
        assertEquals(404, notFound.status());
        patch(last, ONE_MORE);
        putAdmin(outsider, "Gramme-Context", Objects.requireNonNull(header(notFound, "Gramme-Context")));
        assertEquals("{\"role\":\"admin\",\"visits\":1}", document(last));
    }

    @Test
    void a_put_after_a_404_is_not_compared_with_the_expired_document_that_its_coordinator_has_renewed() {
        patch(first, "{\"set\":{\"/role\":\"admin\"}}", "Gramme-Ttl", "30");
        five.lost = flight -> flight.from().equals(last) != flight.to().equals(last);
        patch(last, "{\"remove\":[\"/role\"]}", request("r=1&w=1", "Gramme-Ttl", "600; extend"));
        five.pass(30_000);
        Reply notFound = get(first, "r=1");
        assertEquals(404, notFound.status());
        assertThat(get(last, "r=1").body()).asString().isEqualTo("{}");
        five.heal();

        putAdmin(last, "Gramme-Context", Objects.requireNonNull(header(notFound, "Gramme-Context")));

        assertEquals("{\"role\":\"admin\"}", document(last));
    }

    @Test
    void a_put_without_a_context_tells_its_coordinator_that_the_read_has_found_an_expired_document() {
        patch(first, "{\"set\":{\"/role\":\"admin\"}}", "Gramme-Ttl", "1");
        five.pass(1_100);
        List<CausalContext> forwarded = new ArrayList<>();
        five.lost = flight -> {
            if (flight.message() instanceof Message.CoordinatePut put && put.command() instanceof PutCommand command) {
                forwarded.add(command.unexpired());
            }
            return false;
        };
        putAdmin(outsider);
        assertThat(forwarded).containsExactly(CausalContext.EMPTY);
    }

    private void putAdmin(NodeId node, String... headers) {
        Uni<Bytes> body = Uni.createFrom().item(Bytes.utf8("{\"role\":\"admin\"}"));
        await(RestWrites.of(properties, properties)
                .put(request(null, headers), at(node), Bytes.utf8("put"), () -> body, KvWrites.noContent()));
    }

    @Test
    void appends_at_several_nodes_keep_their_order_and_a_retried_one_counts_once() {
        patch(last, "{\"append\":{\"/log\":[\"b\"]}}");
        for (NodeId node : List.of(first, outsider, last)) {
            patch(node, "{\"append\":{\"/log\":[\"a\",\"a\"]}}", "Idempotency-Key", "once");
        }
        patch(outsider, "{\"append\":{\"/log\":\"b\"}}");
        assertEquals("{\"log\":[\"b\",\"a\",\"a\",\"b\"]}", document(first));
    }

    @Test
    void a_coordinator_that_has_missed_an_element_discards_it_because_the_read_has_found_it() {
        five.down(first);
        patch(last, "{\"add\":{\"/items\":[\"milk\",\"tea\"]}}");
        five.heal();
        five.lost = flight -> flight.to().equals(first) && flight.message() instanceof Message.ReplicaPut;
        assertEquals(VersionSet.EMPTY, five.held(first, KEY));

        patch(outsider, "{\"discard\":{\"/items\":\"tea\"}}");

        assertEquals("{\"items\":[\"milk\"]}", document(outsider));
    }

    @Test
    void a_failed_condition_changes_nothing() {
        patch(first, ONE_MORE);
        String refused = "";
        try {
            patch(outsider, ONE_MORE, "If-None-Match", "*");
        } catch (ProblemException e) {
            refused = e.problem().detail();
        }
        assertEquals("If-None-Match: * does not hold", refused.split(";")[0]);
        assertEquals("{\"visits\":1}", document(last));
    }

    @Test
    void a_patch_shows_the_document_with_the_changes_of_others() {
        patch(first, ONE_MORE);
        Reply reply = patch(outsider, ONE_MORE, "Prefer", "return=representation");
        assertEquals(200, reply.status());
        assertEquals("{\"visits\":2}", new String(Objects.requireNonNull(reply.body()), StandardCharsets.UTF_8));
        assertEquals(header(get(last), "ETag"), header(reply, "ETag"));
    }

    private Reply countThen(NodeId node, String ttl, Runnable beforeTheAnswer) {
        MiniClusterCoordinator coordinator = new MiniClusterCoordinator(five, node);
        coordinator.afterWrites = beforeTheAnswer;
        return await(new DocumentWrites(properties, properties, properties.limits(), new IdempotencyKeys())
                .patch(
                        request(null, "Prefer", "return=representation", "Gramme-Ttl", ttl),
                        RequestContext.ofOneKey(coordinator, Reservation.UNCOUNTED),
                        () -> Uni.createFrom().item(Bytes.utf8(ONE_MORE))));
    }

    @Test
    void neither_the_shown_document_nor_its_context_has_later_changes() {
        patch(first, "{\"add\":{\"/items\":\"tea\"}}");
        Reply reply = countThen(outsider, "never", () -> patch(last, "{\"increment\":{\"/visits\":7}}"));
        assertThat(reply.body()).asString().isEqualTo("{\"items\":[\"tea\"],\"visits\":1}");
        delete(first, "Gramme-Context", header(reply, "Gramme-Context"));
        assertEquals("{\"visits\":7}", document(first));
    }

    @Test
    void a_document_is_shown_even_if_it_expires_before_the_answer() {
        assertThat(countThen(first, "5", () -> five.pass(6_000)).body())
                .asString()
                .isEqualTo("{\"visits\":1}");
    }

    @Test
    void the_shown_document_has_the_changes_that_its_coordinator_has_missed() {
        five.lost = flight -> flight.to().equals(first);
        patch(last, ONE_MORE);
        five.lost = flight -> false;
        assertThat(five.held(first, KEY).isEmpty()).isTrue();
        assertThat(countThen(first, "5", () -> {}).body()).asString().isEqualTo("{\"visits\":2}");
    }

    @Test
    void a_delete_spares_what_its_client_has_not_read() {
        patch(first, "{\"set\":{\"/name\":\"Ann\"},\"add\":{\"/items\":\"tea\"}}");
        String context = Objects.requireNonNull(header(get(first), "Gramme-Context"));
        patch(last, "{\"add\":{\"/items\":\"milk\"}}");
        assertEquals(204, delete(outsider, "Gramme-Context", context).status());
        assertEquals("{\"items\":[\"milk\"]}", document(first));
        assertEquals(204, delete(last).status());
        assertEquals(404, get(outsider).status());
    }

    @Test
    void a_delete_that_is_retried_without_a_context_spares_what_was_written_since() {
        patch(first, ONE_MORE);
        delete(first, "Idempotency-Key", "once");
        patch(last, ONE_MORE);
        delete(outsider, "Idempotency-Key", "once");
        assertEquals("{\"visits\":1}", document(first));
    }

    @Test
    void changes_on_both_sides_of_a_network_partition_give_one_document_with_a_new_etag() {
        patch(first, ONE_MORE);
        String before = header(get(first), "ETag");
        changeOnBothSides(() -> patch(first, ONE_MORE), () -> patch(last, ONE_MORE));
        Reply merged = get(outsider);
        assertEquals(200, merged.status());
        assertNull(header(merged, "Gramme-Siblings"));
        assertEquals("{\"visits\":3}", document(outsider));
        assertEquals(false, Objects.equals(before, header(merged, "ETag")));
        String tag = Objects.requireNonNull(header(get(outsider), "ETag"));
        assertEquals(204, patch(first, ONE_MORE, "If-Match", tag).status());
    }

    /** Writes siblings while the bucket does not merge documents yet. */
    private void writeBeforeMerging(Content... values) {
        five.bucket("carts", ConflictPolicy.SIBLINGS);
        RestWrites writes = new RestWrites(new MiniClusterCoordinator(five, first), properties, properties);
        for (Content value : values) {
            await(writes.put(KEY, value, 0, MultiMap.caseInsensitiveMultiMap(), "w=3"));
        }
        five.bucket("carts", ConflictPolicy.MERGE);
    }

    private static Content text(String value) {
        return Content.value(Bytes.utf8(value), "application/json");
    }

    private static Content compressed() {
        return new Content(
                false,
                Bytes.of(new byte[] {0x1f, (byte) 0x8b, 8}),
                "application/json",
                new TreeMap<>(Map.of(Content.ENCODING, "gzip")),
                Bytes.EMPTY);
    }

    private List<Siblings.Sibling> siblings(String query) throws IOException {
        Reply reply = get(outsider, query);
        assertEquals(300, reply.status());
        return Json.read(reply.body(), Siblings.class).siblings();
    }

    @Test
    void siblings_that_are_no_json_stay_until_a_client_that_has_read_them_replaces_them() throws IOException {
        writeBeforeMerging(text("{\"a\":1}"), text("note"), text("other note"));
        assertThat(siblings("r=3&conflicts=true"))
                .extracting(Siblings.Sibling::text)
                .containsExactlyInAnyOrder("{\"a\":1}", "note", "other note");

        assertEquals(
                204, patch(last, ONE_MORE, "Prefer", "return=representation").status());
        patch(outsider, "{\"set\":{\"/a\":2}}");
        assertThat(siblings("r=3"))
                .extracting(Siblings.Sibling::text)
                .containsExactlyInAnyOrder("{\"a\":2,\"visits\":1}", "note", "other note");

        delete(last, "Gramme-Context", header(get(first), "Gramme-Context"));
        assertEquals(404, get(first).status());
    }

    @Test
    void a_delete_spares_a_sibling_that_is_no_json_if_its_client_has_not_read_it() {
        writeBeforeMerging(text("{\"a\":1}"));
        String context = header(get(first), "Gramme-Context");
        writeBeforeMerging(text("note"));
        delete(last, "Gramme-Context", context);
        assertEquals("note", new String(get(first, "r=3&conflicts=true").body(), StandardCharsets.UTF_8));
    }

    @Test
    void a_compressed_value_keeps_its_bytes_and_its_encoding_to_itself() throws IOException {
        writeBeforeMerging(compressed());
        Reply alone = get(first, "r=3&conflicts=true");
        assertEquals(compressed().value(), Bytes.of(alone.body()));
        assertEquals("gzip", header(alone, "Content-Encoding"));

        writeBeforeMerging(text("{\"a\":1}"), compressed());
        patch(first, ONE_MORE);
        assertThat(siblings("r=3"))
                .extracting(Siblings.Sibling::contentEncoding)
                .containsExactlyInAnyOrder("gzip", "gzip", null);
    }
}
