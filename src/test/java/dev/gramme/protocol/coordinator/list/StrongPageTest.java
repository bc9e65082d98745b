package dev.gramme.protocol.coordinator.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which values of a strong bucket come straight from the owners' pages, and which need a get. */
class StrongPageTest {
    private static final KeyRange ALL = new KeyRange("b", Bytes.EMPTY, FullName.FIRST, null, true, false);

    private final MiniCluster cluster = new MiniCluster(4, 3);
    private final Key key = record(0);
    private final int partition = cluster.ring.partitionOf(key);
    private final List<NodeId> owners = cluster.owners(key);
    private final NodeId owner = owners.getFirst();
    private final ListCommand.Keys page =
            new ListCommand.Keys(partition, ALL, 100, true, MiniCluster.options(0, 0, false, 1_000));
    private final List<MiniCluster.Flight> flights = new ArrayList<>();

    @BeforeEach
    void writeFirstValue() {
        cluster.bucket("b", ConflictPolicy.STRONG);
        write(key, "old");
    }

    @ParameterizedTest
    @CsvSource({"true, true, 2", "true, false, 4", "false, true, 2", "false, false, 4"})
    void a_page_at_rest_takes_as_many_messages_as_one_get(boolean ofRecords, boolean atOwner, int messages) {
        IntStream.iterate(1, i -> i + 1)
                .mapToObj(i -> ofRecords ? record(i) : Key.of("b", "k" + i))
                .filter(each -> cluster.ring.partitionOf(each) == partition)
                .limit(99)
                .forEach(each -> write(each, "old"));
        cluster.lost = flight -> !flights.add(flight);

        long request = cluster.send(atOwner ? owner : cluster.nonOwner(key), page);

        assertThat(values(cluster.lists.get(request))).hasSize(100).containsOnly("old");
        assertThat(flights).hasSize(messages);
    }

    @Test
    void an_owner_that_has_missed_a_write_gets_only_that_key() {
        write(record(1), "other");
        cluster.silentlyDown(owners.getLast());
        write(key, "new");
        cluster.heal();

        assertThat(values(cluster.list(owners.getLast(), page))).containsExactly("new", "other");
        assertThat(gets()).isOne();
    }

    @Test
    void a_value_that_only_one_owner_has_fsynced_is_not_shown() {
        Predicate<NodeId> others = node -> !node.equals(owner);
        cluster.stuckDisk = others;
        write(key, "new");

        assertThat(cluster.list(owner, page)).isInstanceOf(ListOutcome.Failed.class);
    }

    @Test
    void a_state_below_a_promise_needs_a_get() {
        VersionSet state = cluster.held(owner, key);
        Ballot higher = new Ballot(Register.of(state).promised().time() + 1, 7, 0);
        Mutation promise = new Mutation.SetState(partition, key, Register.promising(state, higher));
        owners.forEach(each -> cluster.disks.get(each).apply(promise));

        assertThat(values(cluster.list(owner, page))).containsExactly("old");
        assertThat(gets()).isOne();
    }

    @Test
    void a_key_that_is_written_while_the_page_is_read_needs_a_get() {
        assertThat(listDuring(() -> write(key, "new"))).containsExactly("new");
    }

    @Test
    void an_owner_that_may_have_forgotten_its_vote_decides_nothing() {
        assertThat(listDuring(cluster.disks.get(owner)::renewActor)).containsExactly("old");
        assertThat(gets()).isOne();
    }

    @Test
    void a_page_whose_forwarding_is_lost_is_read_key_by_key() {
        cluster.lost = flight -> flight.message() instanceof Message.CoordinatePage;

        assertThat(values(cluster.list(cluster.nonOwner(key), page))).containsExactly("old");
        assertThat(gets()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_name_is_listed_only_once_a_majority_has_its_value(boolean atOwner) {
        leavePutUndecidedAfterMissedDelete();

        ListOutcome.Keys listed = (ListOutcome.Keys) cluster.list(atOwner ? owner : cluster.nonOwner(key), names());

        assertThat(listed.entries()).containsExactly(new ListOutcome.Entry(key.fullName(), null));
        assertThat(MiniCluster.texts(cluster.held(owners.getLast(), key))).containsExactly("undecided");
    }

    @Test
    void a_survey_leaves_strong_names_to_a_listing() {
        long request = cluster.send(owner, new ListCommand.Survey(names(), partition + 1));

        assertThat(cluster.lists.get(request)).isEqualTo(new ListOutcome.Survey(new TreeMap<>()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void names_at_rest_need_no_gets(boolean atOwner) {
        ListOutcome.Keys listed = (ListOutcome.Keys) cluster.list(atOwner ? owner : cluster.nonOwner(key), names());

        assertThat(listed.entries()).containsExactly(new ListOutcome.Entry(key.fullName(), null));
        assertThat(gets()).isZero();
    }

    /** The first and the last owner then have values, and only the second, which is down, has the decided delete. */
    private void leavePutUndecidedAfterMissedDelete() {
        long time = Register.of(cluster.held(owner, key)).promised().time();
        accept(owners.get(1), time + 1, Content.delete());
        accept(owner, time + 2, Content.value(Bytes.utf8("undecided"), "text/plain"));
        cluster.silentlyDown(owners.get(1));
    }

    private void accept(NodeId acceptor, long time, Content content) {
        VersionSet state = Register.proposed(
                new Ballot(time, 7, 0), new Version(new Dot(time, 1), time, content), Bytes.EMPTY, null, Bytes.EMPTY);
        cluster.disks.get(acceptor).apply(new Mutation.SetState(partition, key, state));
    }

    private ListCommand.Keys names() {
        return new ListCommand.Keys(partition, ALL, 100, false, MiniCluster.options(0, 0, false, 5_000));
    }

    private List<String> listDuring(Runnable change) {
        cluster.disks.get(owner).onDisk.add(Key.of("other", "key"));
        long request = cluster.send(owner, page);
        change.run();
        cluster.endReads();
        return values(cluster.lists.get(request));
    }

    private Key record(int number) {
        return Key.of("b", new FullName(Bytes.utf8("k"), Bytes.utf8("r" + number)), cluster.ring.partitions());
    }

    private void write(Key written, String value) {
        cluster.send(owner, cluster.command(written, CausalContext.EMPTY, value));
    }

    private long gets() {
        return cluster.count(MetricEvent.GET_COORDINATED);
    }

    private static List<String> values(ListOutcome outcome) {
        return ((ListOutcome.Keys) outcome)
                .entries().stream()
                        .flatMap(entry -> MiniCluster.texts(entry.value().visible()).stream())
                        .toList();
    }
}
