package dev.gramme.it.torture.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Write;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each operation here takes a second, and begins when the one before has ended. */
class ViolationTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final long SECOND = 1_000_000_000;

    private final Circumstances circumstances = new Circumstances();
    private final List<Operation> operations = new ArrayList<>();
    private Key key = Key.of(Bucket.SIBLINGS, "k");

    @Test
    void siblings_that_are_merged_and_deleted_are_no_violation() {
        Operation.Get both = get(put("a", null), put("b", null));
        delete(get(put("c", both)));
        listing(0);
        finalGet();

        assertThat(violation()).isEmpty();
    }

    @Test
    void a_lost_write_is_shown_without_the_operations_before_it() {
        Operation.Put last = put("a", null);
        for (int i = 0; i < 10; i++) {
            last = put("v" + i, get(last));
        }
        put("lost", null);
        finalGet(last);

        Violation found = violation().orElseThrow();
        assertThat(found.finding()).contains("w11", "is lost");
        assertThat(found.operations()).isEqualTo(23);
        assertThat(found.shortestHistory())
                .satisfiesExactly(
                        line -> assertThat(line).contains("get at n1", "v8"),
                        line -> assertThat(line).contains("w10, put v9"),
                        line -> assertThat(line).contains("w11, put lost"),
                        line -> assertThat(line).contains("final strict get", "v9"));
    }

    @Test
    void a_delete_does_not_excuse_the_loss_of_a_write_that_it_had_not_seen() {
        Operation.Get first = get(put("a", null));
        put("b", null);
        delete(first);
        finalGet();

        assertThat(finding()).contains("w1", "is lost");
    }

    @Test
    void a_strict_read_that_misses_a_write_is_found() {
        Operation.Put put = put("a", null);
        get();
        finalGet(put);

        assertThat(finding()).contains("does not show the acknowledged w0");
    }

    @Test
    void a_deleted_value_that_returns_is_found() {
        Operation.Put put = put("a", null);
        delete(get(put));
        get(put);

        assertThat(finding()).contains("a deleted value returned");
    }

    @Test
    void a_replaced_value_among_the_siblings_is_found() {
        Operation.Put old = put("a", null);
        get(old, put("b", old));

        assertThat(finding()).contains("not concurrent");
    }

    @Test
    void a_failed_write_that_appears_is_found() {
        PutOutcome failed = new PutOutcome.Failed(Failure.UNAVAILABLE, "503");
        add(new Operation.Put("a", false, 0, null, attempt(failed)));
        read(false, List.of(new Operation.Value("a", new Dot(1, 1), 1)));

        assertThat(finding()).contains("was reported as failed");
    }

    @Test
    void a_value_that_nobody_wrote_is_found() {
        put("a", null);
        read(false, List.of(new Operation.Value("á", new Dot(1, 1), 1)));

        assertThat(finding()).contains("nobody wrote");
    }

    @Test
    void an_earlier_write_that_wins_is_found() {
        key = Key.of(Bucket.LAST_WRITE_WINS, "k");
        Operation.Put first = put("a", null);
        get(first);
        put("b", null);
        finalGet(first);

        assertThat(finding()).contains("w1", "is lost");
    }

    @Test
    void a_retry_that_beats_a_later_write_is_found() {
        key = Key.of(Bucket.LAST_WRITE_WINS, "k");
        List<Write.Attempt> attempts = new ArrayList<>(attempt(written()));
        add(new Operation.Put("a", false, 0, null, attempts));
        put("b", null);
        attempts.addAll(attempt(written()));

        assertThat(finding()).contains("a retry undid a later write");
    }

    @Test
    void a_retry_whose_answer_names_no_version_is_not_taken_to_beat_a_later_write() {
        key = Key.of(Bucket.LAST_WRITE_WINS, "k");
        Operation.Put first = put("a", null);
        Write.Attempt unanswered = new Write.Attempt(NODE, 2, true, now(), now() + 1, 0, null);
        PutOutcome unnamed = new PutOutcome.Written(
                Operation.UNKNOWN_DOT, 0, CausalContext.of(Operation.UNKNOWN_DOT), NODE, 2, 0, 0, 0);
        add(new Operation.Put(
                "delete", true, 0, first, List.of(unanswered, attempt(unnamed).getFirst())));
        finalGet(put("b", null));

        assertThat(violation()).isEmpty();
    }

    /** A delete is acknowledged, a put follows at actor 2, and a retry of the delete gets no answer. */
    private Operation.Put putBetweenDeleteAndUnansweredRetry() {
        key = Key.of(Bucket.LAST_WRITE_WINS, "k");
        List<Write.Attempt> attempts = new ArrayList<>(attempt(written()));
        add(new Operation.Put("delete", true, 0, null, attempts));
        Operation.Put later = add(new Operation.Put("b", false, 0, null, attempt(written(2))));
        attempts.add(new Write.Attempt(NODE, 2, true, now(), end(), 0, null));
        get(later);
        return later;
    }

    private void findNothingSince(long versionNanos, Dot... latestDots) {
        Operation.Hidden hidden = new Operation.Hidden(
                circumstances.hybridTime(versionNanos), CausalContext.EMPTY.withDots(List.of(latestDots)));
        add(new Operation.Get(NODE, 2, true, false, now(), end(), List.of(), hidden));
    }

    @Test
    void a_retry_without_an_answer_that_beats_a_later_write_is_found_by_the_context_of_a_read() {
        putBetweenDeleteAndUnansweredRetry();
        assertThat(violation()).isEmpty();
        findNothingSince(now(), new Dot(1, 9), new Dot(2, 2));

        assertThat(finding()).contains("a retry undid a later write", new Dot(1, 9).toString());
    }

    @Test
    void such_a_retry_is_excused_at_a_node_that_may_not_have_known_the_write() {
        putBetweenDeleteAndUnansweredRetry();
        findNothingSince(now(), new Dot(1, 1), new Dot(2, 9));

        assertThat(violation()).isEmpty();
    }

    @Test
    void such_a_retry_is_not_blamed_if_another_actor_may_have_made_the_tombstone() {
        putBetweenDeleteAndUnansweredRetry();
        findNothingSince(now(), new Dot(1, 9), new Dot(2, 2), new Dot(3, 4));

        assertThat(violation()).isEmpty();
    }

    @Test
    void such_a_retry_is_not_blamed_for_the_tombstone_of_another_delete() {
        Operation.Put later = putBetweenDeleteAndUnansweredRetry();
        long deletedNanos = now();
        add(new Operation.Put(
                "other", true, 0, later, List.of(new Write.Attempt(NODE, 2, true, now(), end(), 0, null))));
        findNothingSince(deletedNanos, new Dot(1, 9), new Dot(2, 2));

        assertThat(violation()).isEmpty();
    }

    @Test
    void a_delete_that_began_after_the_tombstone_does_not_excuse_such_a_retry() {
        Operation.Put later = putBetweenDeleteAndUnansweredRetry();
        findNothingSince(now(), new Dot(1, 9), new Dot(2, 2));
        delete(later);

        assertThat(finding()).contains("a retry undid a later write");
    }

    @Test
    void a_value_that_vanishes_before_its_expiry_is_found() {
        add(new Operation.Put("a", false, 10, null, attempt(written())));
        listing(1);
        get();

        assertThat(finding()).contains("does not show the acknowledged w0");
    }

    @Test
    void a_value_may_outlive_its_expiry_only_by_the_error_of_a_clock() {
        Operation.Put put = add(new Operation.Put("a", false, 1, null, attempt(written())));
        get(put);
        listing(1);
        get(put);
        assertThat(finding()).contains("was returned after it had expired");

        circumstances.recordWrongClock(0, Duration.ofSeconds(5));
        assertThat(violation()).isEmpty();
    }

    @Test
    void a_listing_that_misses_a_key_is_found() {
        put("a", null);
        listing(0);

        assertThat(finding()).contains("misses");
    }

    @Test
    void a_listing_that_shows_a_deleted_key_is_found() {
        delete(get(put("a", null)));
        listing(1);

        assertThat(finding()).contains("all of whose values were deleted");
    }

    @Test
    void a_background_delete_that_leaves_an_earlier_value_is_found() {
        Operation.Put put = put("a", null);
        add(new Operation.BackgroundDelete(NODE, now(), end()));
        finalGet(put);

        assertThat(finding()).contains("is done, and has left");
    }

    @Test
    void a_background_delete_that_removes_a_later_value_is_found() {
        put("a", null);
        add(new Operation.BackgroundDelete(NODE, now(), end()));
        put("b", null);
        finalGet();

        assertThat(finding()).contains("w2", "is lost");
    }

    @Test
    void an_owner_that_ends_with_another_state_is_found() {
        Operation.Put put = put("a", null);
        add(new Operation.Holdings(now(), new TreeMap<>(Map.of(NODE, List.of()))));
        finalGet(put);

        assertThat(finding()).contains("owner n1 still holds []");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # count | items              | lines       | finding
            3       | w0 w1 w2 w3        | w3 w2 w1    |
            4       | w0 w1 w2 w3        | w1 w2 w3    | but its changes make
            3       | w0 w1 w2 w3 tea    | w1 w2 w3    | but its changes make
            3       | w0 w1 w2 w3 w9     | w1 w2 w3    | but its changes make
            3       | w0 w1 w2 w3        | w0 w1 w2 w3 | but its changes make
            3       | w0 w1 w2 w3        | w2 w3       | but its changes make
            3       | w0 w1 w2 w3        | w1 w1 w2 w3 | but its changes make
            3       | w0 w1 w2           | w1 w2       | lacks the acknowledged w3
            """)
    void a_document_must_equal_the_reference_model(int count, String items, String lines, @Nullable String expected) {
        edit(0, DocumentChange.Kind.ADD, "tea", null);
        Operation.Get read = document(1, "w0 tea", "w0");
        edit(1, DocumentChange.Kind.DISCARD, "tea", null);
        edit(2, DocumentChange.Kind.PUT, "w0", read);
        edit(3, DocumentChange.Kind.PUT, "", read);

        document(count, items, lines);

        assertThat(violation().map(Violation::finding).orElse("none")).contains(expected == null ? "none" : expected);
    }

    @Test
    void a_discard_may_or_may_not_have_seen_a_concurrent_add_but_no_later_one() {
        List<Write.Attempt> together = attempt(written());
        add(new Operation.Edit(0, DocumentChange.Kind.DISCARD, "tea", null, together));
        add(new Operation.Edit(1, DocumentChange.Kind.ADD, "tea", null, together));
        key = Key.of(Bucket.DOCUMENTS, "k");
        document(3, "w0 w1 tea", "w0 w1");
        document(3, "w0 w1", "w0 w1");
        assertThat(violation()).isEmpty();

        edit(2, DocumentChange.Kind.ADD, "tea", null);
        document(6, "w0 w1 w2", "w0 w1 w2");
        assertThat(finding()).contains("but its changes make");
    }

    @Test
    void the_first_saves_of_a_document_must_merge() {
        Operation.Get missing = get();
        edit(0, DocumentChange.Kind.PUT, "", missing);
        edit(1, DocumentChange.Kind.PUT, "", missing);
        document(0, "w0 w1", "w0 w1");
        assertThat(violation()).isEmpty();

        document(0, "w0 w1", "w1");
        assertThat(finding()).contains("but its changes make");
    }

    private Operation.Put put(String name, @Nullable Operation basis) {
        return add(new Operation.Put(name, false, 0, basis, attempt(written())));
    }

    private void delete(Operation basis) {
        add(new Operation.Put("delete", true, 0, basis, attempt(written())));
    }

    private void edit(int number, DocumentChange.Kind kind, String element, Operation.@Nullable Get basis) {
        key = Key.of(Bucket.DOCUMENTS, "k");
        add(new Operation.Edit(number, kind, element, basis, attempt(written())));
    }

    /** @param count 0 if the document has none */
    private Operation.Get document(int count, String items, String lines) {
        JsonObject json = JsonObject.of(
                "items", List.of(items.split(" ")),
                "lines",
                        Stream.of(lines.split(" "))
                                .map(sku -> Map.of("sku", sku))
                                .toList());
        String text = (count == 0 ? json : json.put("count", count)).encode();
        return read(false, List.of(new Operation.Value(text, Operation.UNKNOWN_DOT, 0)));
    }

    private PutOutcome written() {
        return written(1);
    }

    private PutOutcome written(long actor) {
        Dot dot = new Dot(actor, operations.size() + 1L);
        return new PutOutcome.Written(dot, circumstances.hybridTime(now()), CausalContext.of(dot), NODE, 2, 0, 1, 0);
    }

    private List<Write.Attempt> attempt(PutOutcome outcome) {
        return List.of(new Write.Attempt(NODE, 2, true, now(), end(), 0, outcome));
    }

    private Operation.Get get(Operation.Put... shown) {
        return read(false, valuesOf(shown));
    }

    private void finalGet(Operation.Put... shown) {
        read(true, valuesOf(shown));
    }

    private Operation.Get read(boolean isFinal, List<Operation.Value> values) {
        return add(new Operation.Get(NODE, 2, true, isFinal, now(), end(), values));
    }

    private static List<Operation.Value> valuesOf(Operation.Put... puts) {
        return Stream.of(puts)
                .map(put -> put.attempts().getFirst().outcome() instanceof PutOutcome.Written written
                        ? new Operation.Value(put.name(), written.dot(), written.time())
                        : new Operation.Value(put.name(), Operation.UNKNOWN_DOT, 0))
                .toList();
    }

    private void listing(int times) {
        add(new Operation.Listing(NODE, false, now(), end(), times));
    }

    private <T extends Operation> T add(T operation) {
        operations.add(operation);
        return operation;
    }

    private long now() {
        return operations.size() * SECOND;
    }

    private long end() {
        return now() + SECOND - 1;
    }

    private Optional<Violation> violation() {
        return Violation.find(key, operations, circumstances);
    }

    private String finding() {
        return violation().orElseThrow().finding();
    }

    @Test
    void a_numbered_write_that_acts_twice_or_undoes_a_later_one_is_noticed() {
        NumberedWrites five = new NumberedWrites(5, false);

        assertThat(five.violationOfValues(List.of(5))).isEmpty();
        assertThat(five.violationOfValues(List.of(2))).isPresent();
        assertThat(five.violationOfValues(List.of(2, 5))).isPresent();
        assertThat(five.violationOfDocument(5, 5)).isEmpty();
        assertThat(five.violationOfDocument(6, 5)).isPresent();
        assertThat(five.violationOfDocument(5, 2)).isPresent();
        assertThat(new NumberedWrites(5, true).violationOfDocument(6, 6)).isEmpty();
    }
}
