package dev.gramme.protocol.strong;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.Change;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemWrite.Returned;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A write returns its result although the key has no room to keep it. */
class ReturnedItemsTest {
    private static final Key KEY = Key.of("jobs", "ann");
    private static final Value LARGE = new Value.Text("x".repeat(5_000));
    private static final ItemCall TAKE = call("take", "DELETE", Returned.ALL_OLD, Map.of());

    private final MiniCluster cluster = new MiniCluster(4, 3);
    private final NodeId entry = cluster.nonOwner(KEY);
    private final NodeId proposer = cluster.owners(KEY).getFirst();
    private long dots;

    private static ItemCall call(String name, String what, Returned returned, Map<String, Value> values) {
        return new ItemCall(KEY, ItemWrites.of(ItemWrites.STRONG, what, "", returned, values), Bytes.utf8(name), false);
    }

    private static PutCommand put(String name, Value work) {
        return call(name, "PUT", Returned.ALL_OLD, Map.of("work", work)).command();
    }

    private static Value workIn(PutOutcome outcome) {
        return ItemWrites.returnedBy(TAKE.resultOf(outcome)).get("work");
    }

    /** The nodes also learn the usual latencies, without which they would not hedge. */
    private void putJob() {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        for (int i = 0; i < 30; i++) {
            cluster.send(
                    entry,
                    call("put" + i, "PUT", Returned.NONE, Map.of("work", LARGE)).command());
        }
    }

    @Test
    void a_proposer_that_answers_late_gets_no_rival() {
        putJob();
        List<MiniCluster.Flight> held = new ArrayList<>();
        cluster.lost = flight -> flight.from().equals(proposer) && flight.to().equals(entry) && held.add(flight);
        long request = cluster.send(entry, TAKE.command());
        cluster.pass(100);

        List.copyOf(held).forEach(flight -> cluster.deliver(proposer, entry, flight.message()));

        assertThat(workIn(cluster.puts.get(request))).isEqualTo(LARGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_success_without_its_result_waits_for_the_proposer_that_has_timed_out(boolean isSecondProposerAsked) {
        NodeId asked = isSecondProposerAsked ? cluster.owners(KEY).get(1) : entry;
        putJob();
        List<MiniCluster.Flight> held = holdAnswersOfProposer();
        long request = cluster.send(asked, TAKE.command());
        cluster.pass(1_000);
        assertThat(cluster.count(MetricEvent.STRONG_PREPARED)).isGreaterThan(1);

        List.copyOf(held).forEach(flight -> cluster.deliver(proposer, asked, flight.message()));

        assertThat(workIn(cluster.puts.get(request))).isEqualTo(LARGE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_success_is_reported_before_the_deadline_if_its_result_never_comes(boolean isSecondProposerAsked) {
        putJob();
        holdAnswersOfProposer();
        long request = cluster.send(isSecondProposerAsked ? cluster.owners(KEY).get(1) : entry, TAKE.command());

        cluster.pass(TAKE.command().options().timeoutMillis() * 3 / 4);

        assertThat(cluster.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    private List<MiniCluster.Flight> holdAnswersOfProposer() {
        List<MiniCluster.Flight> held = new ArrayList<>();
        cluster.lost = flight -> flight.from().equals(proposer)
                && flight.message() instanceof Message.CoordinatePutReply
                && held.add(flight);
        return held;
    }

    @Test
    void a_write_that_has_queued_for_long_is_not_given_up_for_a_short_stall_of_the_disk() {
        putJob();
        List<MiniCluster.Flight> votes = new ArrayList<>();
        cluster.lost = flight -> flight.to().equals(proposer) && votes.add(flight);
        cluster.send(
                proposer,
                call("ahead", "PUT", Returned.NONE, Map.of("work", LARGE)).command());
        long request = cluster.send(proposer, TAKE.command());
        cluster.pass(600);

        cluster.lost = flight -> false;
        cluster.waitingLog = proposer::equals;
        votes.forEach(flight -> cluster.deliver(flight.from(), proposer, flight.message()));
        cluster.pass(100);
        cluster.waitingLog = node -> false;
        cluster.pass(100);

        assertThat(workIn(cluster.puts.get(request))).isEqualTo(LARGE);
    }

    @Test
    void a_proposer_whose_disk_stalls_keeps_the_write_until_the_timeout() {
        putJob();
        cluster.stuckDisk = proposer::equals;
        long request = cluster.send(proposer, TAKE.command());

        cluster.pass(200);
        assertThat(cluster.count(MetricEvent.PROPOSER_RESIGNED)).isPositive();
        assertThat(cluster.puts).doesNotContainKey(request);
        cluster.pass(1_000);
        assertThat(cluster.puts.get(request)).isInstanceOf(PutOutcome.Written.class);
    }

    @Test
    void a_proposer_that_is_outbid_returns_the_result_of_its_accepted_proposal() {
        putJob();
        cluster.lost = flight -> flight.to().equals(proposer);
        long request = cluster.send(proposer, TAKE.command());
        cluster.send(entry, call("rival", "PUT", Returned.NONE, Map.of()).command());
        cluster.pass(100);

        cluster.heal();
        cluster.pass(2_000);

        assertThat(cluster.count(MetricEvent.STRONG_OUTBID)).isPositive();
        assertThat(workIn(cluster.puts.get(request))).isEqualTo(LARGE);
    }

    private StrongKeyMachine machine(VersionSet state) {
        return new StrongKeyMachine(
                state,
                BucketProperties.defaults(KEY.bucket(), 3),
                proposer,
                2,
                () -> new Dot(7, ++dots),
                RetryWindow.DEFAULT,
                cluster.wallMillis());
    }

    private StrongKeyMachine afterTaking(Value work, ProposedAnswers answers) {
        StrongKeyMachine machine = machine(VersionSet.EMPTY);
        machine.carryOut(put("put", work));
        machine.carryOut(TAKE.command(), cluster.wallMillis(), answers, Knobs.USUAL);
        return machine;
    }

    private PutOutcome again(PutCommand command, StrongKeyMachine accepted, ProposedAnswers answers) {
        return machine(accepted.proposal(new Ballot(1, 7, 1)))
                .carryOut(command, cluster.wallMillis(), answers, Knobs.USUAL);
    }

    @Test
    void the_result_of_a_proposal_that_lost_is_not_returned() {
        ProposedAnswers own = new ProposedAnswers();
        afterTaking(LARGE, own);
        StrongKeyMachine rival = afterTaking(new Value.Text("y".repeat(5_000)), new ProposedAnswers());

        assertThat(((PutOutcome.Written) again(TAKE.command(), rival, own)).returnedValue())
                .isNull();
    }

    @Test
    void a_small_result_is_returned_after_the_rest_of_its_round_has_pushed_it_out() {
        Value small = new Value.Text("x".repeat(100));
        ProposedAnswers own = new ProposedAnswers();
        StrongKeyMachine round = afterTaking(small, own);
        for (int i = 1; i < Round.MAX_COMMANDS; i++) {
            round.carryOut(put("later" + i, small));
        }

        assertThat(workIn(again(TAKE.command(), round, own))).isEqualTo(small);
    }

    @Test
    void a_large_patched_document_is_returned_after_it_was_replaced() {
        PutCommand command = patch("patch", "x".repeat(300));
        ProposedAnswers own = new ProposedAnswers();
        StrongKeyMachine round = machine(VersionSet.EMPTY);
        PutOutcome.Written first = (PutOutcome.Written) round.carryOut(command, cluster.wallMillis(), own, Knobs.USUAL);
        round.carryOut(cluster.command(KEY, CausalContext.EMPTY, "later").withMode(Preconditions.NONE));

        assertThat(((PutOutcome.Written) again(command, round, own))
                        .returnedValue()
                        .value())
                .isEqualTo(first.returnedValue().value());
    }

    @Test
    void a_small_patched_document_is_returned_after_the_rest_of_its_round_has_pushed_it_out() {
        PutCommand command = patch("first", "a");
        ProposedAnswers own = new ProposedAnswers();
        StrongKeyMachine round = machine(VersionSet.EMPTY);
        round.carryOut(command, cluster.wallMillis(), own, Knobs.USUAL);
        for (int i = 1; i < Round.MAX_COMMANDS; i++) {
            round.carryOut(patch("later" + i, "b"));
        }

        assertThat(documentIn(again(command, round, own))).isEqualTo("{\"tags\":[\"a\"]}");
    }

    @Test
    void a_large_patched_document_is_returned_by_a_proposer_that_answers_late() {
        cluster.bucket(KEY.bucket(), ConflictPolicy.STRONG);
        for (int i = 0; i < 30; i++) {
            cluster.send(entry, patch("earlier" + i, "x".repeat(300)));
        }
        List<MiniCluster.Flight> held = new ArrayList<>();
        cluster.lost = flight -> flight.from().equals(proposer) && flight.to().equals(entry) && held.add(flight);
        long request = cluster.send(entry, patch("own", "own"));
        cluster.send(proposer, patch("later", "later"));
        cluster.pass(100);

        List.copyOf(held).forEach(flight -> cluster.deliver(proposer, entry, flight.message()));

        assertThat(documentIn(cluster.puts.get(request))).contains("own").doesNotContain("later");
    }

    private static PutCommand patch(String name, String tag) {
        Action patch = Change.patch(Bytes.utf8("{\"add\":{\"/tags\":[\"" + tag + "\"]}}"))
                .asPatch(Bytes.utf8(name));
        return new PutCommand(KEY, CausalContext.EMPTY, 0, patch, RequestOptions.DEFAULT)
                .withMode(new Preconditions(true, null, null));
    }

    private static String documentIn(PutOutcome outcome) {
        Content returned = ((PutOutcome.Written) outcome).returnedValue();
        return returned == null ? "" : returned.value().text();
    }
}
