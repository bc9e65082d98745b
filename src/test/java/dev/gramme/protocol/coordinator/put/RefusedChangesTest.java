package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.KeyDigest;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that their coordinator must refuse, and changes of a document that wait to share a version. */
class RefusedChangesTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniCluster nodes = new MiniCluster(1, 1);
    private final NodeId self = nodes.ids.getFirst();
    private final MemoryDisk disk = nodes.disks.get(self);
    private final int partition = nodes.ring.partitionOf(KEY);

    @BeforeEach
    void createDocument() {
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        nodes.send(self, increment("first", 1));
    }

    @Test
    void a_refused_change_does_not_fail_those_that_waited_with_it() {
        assertThat(behindSlowWrite(() -> {}, increment("first", 10), increment("other", 100)))
                .hasExactlyElementsOfTypes(PutOutcome.Failed.class, PutOutcome.Written.class);
        assertThat(read().latestValue().text()).isEqualTo("{\"n\":101}");
    }

    @Test
    void two_waiting_duplicates_of_a_change_count_once() {
        assertThat(behindSlowWrite(() -> {}, increment("twice", 10), increment("twice", 10)))
                .hasOnlyElementsOfType(PutOutcome.Written.class);
        assertThat(read().latestValue().text()).isEqualTo("{\"n\":11}");
    }

    @Test
    void of_two_different_waiting_changes_with_one_idempotency_key_the_second_is_refused() {
        List<PutOutcome> outcomes = behindSlowWrite(() -> {}, increment("reused", 10), increment("reused", 100));

        assertThat(outcomes.getLast()).extracting("failure").isEqualTo(Failure.IDEMPOTENCY_KEY_REUSED);
        assertThat(read().latestValue().text()).isEqualTo("{\"n\":11}");
    }

    @Test
    void all_waiting_changes_hear_of_a_broken_store() {
        assertThat(behindSlowWrite(() -> disk.broken = true, increment("a", 10), increment("b", 100)))
                .hasOnlyElementsOfType(PutOutcome.Failed.class);
    }

    @Test
    void a_waiting_change_is_not_acknowledged_at_the_lower_quorum_of_another() {
        MiniCluster three = new MiniCluster(3, 3);
        three.bucket(KEY.bucket(), ConflictPolicy.MERGE);
        three.silentlyDown(three.owners(KEY).getLast());
        three.diskMillis = 10;
        List<Long> requests = IntStream.rangeClosed(1, 3)
                .mapToObj(w -> three.send(
                        three.owners(KEY).getFirst(),
                        increment("w" + w, 1).withOptions(MiniCluster.options(0, w, false, 200))))
                .toList();
        three.pass(250);

        assertThat(requests)
                .map(three.puts::get)
                .hasExactlyElementsOfTypes(
                        PutOutcome.Written.class, PutOutcome.Written.class, PutOutcome.Indeterminate.class);
    }

    @Test
    void a_read_from_before_a_purge_is_not_written_back() {
        GetOutcome.Read old = read();
        purge(new KeyDigest(KEY, StateDigest.of(old.replicaState())));

        assertChangesNothing(increment("late", 1).withFound(old), old);
    }

    @Test
    void a_read_from_before_a_purge_adds_nothing_to_a_new_document_that_covers_it() {
        GetOutcome.Read old = read();
        purge(new KeyDigest(KEY, StateDigest.of(old.replicaState())));
        nodes.send(self, increment("anew", 10));

        nodes.sendRenewal(self, KEY, old, RequestOptions.DEFAULT.withTtlSeconds(60));
        nodes.send(self, increment("late", 100).withFound(old));

        assertThat(read().latestValue().text()).isEqualTo("{\"n\":110}");
    }

    @Test
    void a_purge_of_other_keys_does_not_outdate_a_read() {
        GetOutcome.Read old = read();
        purge();

        assertThat(List.of(
                        nodes.send(self, increment("late", 1).withFound(old)),
                        nodes.sendRenewal(self, KEY, old, RequestOptions.DEFAULT.withTtlSeconds(60))))
                .map(nodes.puts::get)
                .hasOnlyElementsOfType(PutOutcome.Written.class);
        assertThat(read().latestValue().text()).isEqualTo("{\"n\":2}");
    }

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "MERGE"})
    void a_node_that_takes_a_strong_key_for_a_plain_one_keeps_its_votes(ConflictPolicy believed) {
        GetOutcome.Read old = read();
        nodes.bucket(KEY.bucket(), believed);
        disk.apply(new Mutation.SetState(partition, KEY, Register.promising(VersionSet.EMPTY, new Ballot(1, 7, 0))));

        assertChangesNothing(
                believed == ConflictPolicy.MERGE ? increment("plain", 1) : nodes.command(KEY, CausalContext.EMPTY, "v"),
                old);
    }

    @Test
    void a_change_and_a_renewal_that_have_waited_through_a_pause_are_refused() {
        GetOutcome.Read old = read();
        nodes.pause(2_000);

        assertChangesNothing(increment("late", 1), old);
    }

    private void purge(KeyDigest... keys) {
        disk.apply(new Mutation.PromiseFence(partition, PurgeFence.of(9)));
        disk.apply(new Mutation.Purge(partition, PurgeFence.of(9), List.of(keys)));
        nodes.start(self);
        nodes.bucket(KEY.bucket(), ConflictPolicy.MERGE);
    }

    private void assertChangesNothing(PutCommand write, GetOutcome.Read renewed) {
        VersionSet before = nodes.held(self, KEY);
        assertThat(List.of(
                        nodes.send(self, write),
                        nodes.sendRenewal(self, KEY, renewed, RequestOptions.DEFAULT.withTtlSeconds(60))))
                .map(nodes.puts::get)
                .hasOnlyElementsOfType(PutOutcome.Failed.class);
        assertThat(nodes.held(self, KEY)).isEqualTo(before);
    }

    private List<PutOutcome> behindSlowWrite(Runnable meanwhile, PutCommand... changes) {
        nodes.diskMillis = 10;
        nodes.send(self, increment("slow", 0));
        List<Long> requests =
                Stream.of(changes).map(change -> nodes.send(self, change)).toList();
        meanwhile.run();
        nodes.pass(50);
        return requests.stream().map(nodes.puts::get).toList();
    }

    private GetOutcome.Read read() {
        return (GetOutcome.Read) nodes.gets.get(nodes.send(self, new GetCommand(KEY, RequestOptions.DEFAULT)));
    }

    private static PutCommand increment(String idempotencyKey, int amount) {
        Change change = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":" + amount + "}}"));
        return new PutCommand(
                KEY, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8(idempotencyKey)), RequestOptions.DEFAULT);
    }
}
