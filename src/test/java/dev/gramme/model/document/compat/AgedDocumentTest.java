package dev.gramme.model.document.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.document.Change;
import dev.gramme.model.document.WritableDocument;
import dev.gramme.model.request.Action;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.testing.Allocations;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a document after many changes, and after many actors. */
class AgedDocumentTest {
    private static final String ONE_MORE = "{\"increment\":{\"/n\":1}}";

    private final TestReplica.Time time = new TestReplica.Time();
    private TestReplica node = new TestReplica(1, time);
    private long actors = 1;

    private static String fields(int count, IntFunction<String> field) {
        return IntStream.range(0, count).mapToObj(field).collect(Collectors.joining(",", "{", "}"));
    }

    private void crash() {
        TestReplica restarted = new TestReplica(++actors, time);
        restarted.receive(node);
        node = restarted;
    }

    private void forgetAt(TestReplica replica) {
        time.wallMillis += 2 * RetryWindow.DAY_MILLIS;
        replica.patch("{\"set\":{\"/z\":0}}");
    }

    private int storedBytes() {
        return StateCodec.encode(node.state).size();
    }

    @Test
    void deltas_stay_small_while_the_log_forgets_but_never_early() {
        long bytes = 0;
        for (int i = 0; i < 400; i++) {
            time.wallMillis += RecentChanges.HOUR_MILLIS / 300;
            VersionSet before = node.state;
            int report = i;
            String item = fields(5, n -> "\"field" + n + "\":\"setting " + (n == 0 ? report : n) + "\"");
            node.patch("{\"set\":{\"\":" + item + "}}", "report " + i);
            if (i >= 300) {
                StateDelta delta = StateDeltas.ofVersions(before, node.state);
                bytes += delta == null ? storedBytes() : StateDeltas.sizeHint(delta);
                assertThat(node.knows("report " + (i - 299))).isTrue();
            }
        }
        assertThat(node.knows("report 75")).isFalse();
        assertThat(bytes / 100).isLessThan(storedBytes() / 10);
    }

    @Test
    void a_copied_log_has_the_same_bytes_as_one_that_is_encoded_anew() {
        Random random = new Random(1);
        RetryWindow window = new RetryWindow(15_000, 5_000, 4_000, 128, 32, 64);
        PreviousState document = PreviousState.of(VersionSet.EMPTY);
        for (int i = 1; i < 400; i++) {
            String json = random.nextBoolean() ? ONE_MORE : "{\"set\":{\"/field" + i % 7 + "\":" + i + "}}";
            Dot dot = new Dot(1 + random.nextInt(1 + i / 20), i);
            Action action = TestReplica.change(Change.patch(Bytes.utf8(json)), "change " + i);
            long delayMillis = random.nextInt(10) == 0 ? random.nextInt(100) : 0;
            long at = HybridLogicalClock.firstOf(++time.wallMillis - delayMillis);
            document = document.with(
                    List.of(new WritableDocument.Asked(dot, action)), CausalContext.EMPTY, at, window, time.wallMillis);

            Bytes anew = document.storedIn(new VersionSet(CausalContext.of(dot), List.of()))
                    .content()
                    .value();
            assertThat(document.content().value()).isEqualTo(anew);
        }
    }

    private PreviousState incremented(PreviousState document, int counter) {
        Action action = TestReplica.change(Change.patch(Bytes.utf8(ONE_MORE)), "change " + counter);
        return document.with(
                List.of(new WritableDocument.Asked(new Dot(1, counter), action)),
                CausalContext.EMPTY,
                HybridLogicalClock.firstOf(++time.wallMillis),
                RetryWindow.DEFAULT,
                time.wallMillis);
    }

    private static VersionSet stored(PreviousState document, int counter) {
        return VersionSet.EMPTY.put(CausalContext.EMPTY, new Version(new Dot(1, counter), counter, document.content()));
    }

    @Test
    void each_owner_copies_a_long_history_only_once_for_an_increment() {
        int changes = 5_000;
        PreviousState document = PreviousState.of(VersionSet.EMPTY);
        for (int counter = 1; counter <= changes; counter++) {
            document = incremented(document, counter);
        }
        PreviousState aged = document;
        VersionSet before = stored(aged, changes);
        VersionSet[] after = new VersionSet[1];
        long changing = Allocations.bytesOf(() -> after[0] = stored(incremented(aged, changes + 1), changes + 1));
        StateDelta delta = StateDeltas.ofVersions(before, after[0]);
        assertThat(StateDeltas.apply(delta, before)).isEqualTo(after[0]);

        long size = StateCodec.encode(before).size();
        assertThat(changing).isLessThan(size * 5 / 4);
        assertThat(Allocations.bytesOf(() -> StateDeltas.ofVersions(before, after[0])))
                .isLessThan(size / 4);
        assertThat(Allocations.bytesOf(() -> StateDeltas.apply(delta, before))).isLessThan(size * 5 / 4);
    }

    @Test
    void two_changes_of_one_version_do_not_see_each_other() {
        PreviousState document = PreviousState.of(VersionSet.EMPTY);
        for (int counter = 1; counter < 200; counter += 2) {
            PreviousState discarded = incremented(document, counter);
            Bytes bytes = discarded.content().value();
            document = incremented(document, counter + 1);

            // A stored document is encoded anew, from the arrays that the second change might have overwritten.
            VersionSet state = new VersionSet(CausalContext.of(new Dot(1, counter)), List.of());
            assertThat(discarded.storedIn(state).content().value()).isEqualTo(bytes);
            assertThat(document.find(TestReplica.change(Change.RENEWAL, "change " + counter)))
                    .isNull();
            assertThat(discarded.find(TestReplica.change(Change.RENEWAL, "change " + counter)))
                    .isNotNull();
        }
    }

    @Test
    void an_empty_cart_stays_small_after_a_crash_on_each_day_of_a_year() {
        for (int day = 0; day < 365; day++) {
            node.patch("{\"increment\":" + fields(5, n -> "\"/quantities/product-" + n + "\":1") + "}");
            node.patch("{\"remove\":[\"/quantities\"]}");
            time.wallMillis += RetryWindow.DAY_MILLIS;
            crash();
        }
        assertThat(node.read()).isEqualTo("{}");
        assertThat(storedBytes()).isLessThan(15_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 1_000})
    void a_delete_frees_a_document_that_has_outgrown_its_actors(int counters) {
        String views = "{\"increment\":" + fields(counters, n -> "\"/" + n + "n".repeat(900) + "\":1") + "}";
        assertThatThrownBy(() -> {
                    for (; actors < 20; crash()) {
                        node.patch(views);
                    }
                })
                .hasMessageContaining("delete");
        node.delete(node.context());
        node.patch(ONE_MORE);
        assertThat(node.read()).isEqualTo("{\"n\":1}");
        assertThat(storedBytes()).isLessThan(1_000);
    }

    @ParameterizedTest
    @CsvSource({"8,true,1", "9,false,1", "9,true,101"})
    void a_removed_sum_returns_only_after_many_actors_if_both_sides_forget(int counting, boolean bothForget, int sum) {
        for (; actors < counting; crash()) {
            node.patch(ONE_MORE);
        }
        node.patch("{\"increment\":{\"/n\":100}}");
        TestReplica cutOff = node;
        crash();
        node.patch("{\"remove\":[\"/n\"]}");
        forgetAt(node);
        cutOff.patch(ONE_MORE);
        if (bothForget) {
            forgetAt(cutOff);
        }
        node.receive(cutOff);
        assertThat(node.read()).isEqualTo("{\"n\":" + sum + ",\"z\":0}");
        node.put("{\"n\":7}", node.context());
        assertThat(node.read()).isEqualTo("{\"n\":7}");
    }
}
