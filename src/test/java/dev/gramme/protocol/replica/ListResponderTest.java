package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topologies;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.HeldReads;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.SettableFences;
import dev.gramme.protocol.core.replica.HintedStates;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ListResponderTest extends HeldReads implements HintedStates {
    private static final int P = FiveNodes.PARTITION;
    private static final ListRequest.Keys KEYS = new ListRequest.Keys(1, P, 0, KeyRange.all("b"), 1_000, true);
    private static final ListRequest.Sorted SORTED = new ListRequest.Sorted(
            1, P, 0, KeyRange.ofRecords("b", Bytes.utf8("ann"), Bytes.EMPTY, null, false), 9, "price", false);

    private final MemoryDisk disk = new MemoryDisk(1);
    private final SettableFences fences = new SettableFences();
    private final PendingStateView states = new PendingStateView(disk, this);
    private final SortedViews views = new SortedViews(disk, disk.losses, 1 << 20);
    private final ListResponder responder = new ListResponder(
            FiveNodes.OWNERS.getFirst(), disk, states, disk, disk.losses, views, /* hintListing= */ null);
    private final List<ListReply> replies = new ArrayList<>();
    private final List<ListOutcome> outcomes = new ArrayList<>();
    private ClusterView view = FiveNodes.without().view();

    enum Disturbance {
        NONE,
        NEW_FILE,
        NEW_TOPOLOGY,
        LOSS,
        UNCHECKED_DISK,
        UNKNOWN_PURGES,
        PENDING_WRITE,
        ENDED_WRITE
    }

    @ParameterizedTest
    @EnumSource
    void a_steady_page_vouches_for_a_state_only_if_its_read_was_undisturbed(Disturbance disturbance) {
        Mutation set = store("k", 1);
        ask(new ListRequest.Steady(KEYS));
        disturb(disturbance, set);

        assertThat(page().keys().getFirst().digest() != 0).isEqualTo(disturbance == Disturbance.NONE);
    }

    @Test
    void a_steady_page_that_began_before_the_disk_was_checked_vouches_for_nothing() {
        disturb(Disturbance.UNCHECKED_DISK, store("k", 1));
        ask(new ListRequest.Steady(KEYS));
        view = FiveNodes.without().view();

        assertThat(page().keys().getFirst().digest()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"257, 1", "3, 70000"})
    void a_steady_page_that_is_cut_short_continues_after_its_last_key(int keys, int valueBytes) {
        IntStream.range(0, keys).forEach(i -> store("k" + i, valueBytes));
        ask(new ListRequest.Steady(KEYS));

        KeyPage page = page();
        assertThat(page.keys()).hasSize(keys - 1);
        assertThat(page.last()).isEqualTo(page.keys().getLast().name());
    }

    @Test
    void a_large_value_is_listed_by_name() {
        store("k", 200_000);
        ask(new ListRequest.Steady(KEYS));

        assertThat(page().keys()).singleElement().matches(key -> key.state() == null && key.digest() == 0);
    }

    @Test
    void a_steady_page_whose_states_are_unreadable_is_refused() {
        store("k", 1);
        ask(KEYS);
        endAll(event());
        disk.broken = true;
        new SteadyPage(KEYS, disk, states, disk.losses, event().cluster())
                .complete((ListReply.Keys) replies.removeLast(), event(), (reply, at) -> replies.add(reply));

        assertThat(statuses()).containsExactly(ReplicaStatus.STORAGE_BROKEN);
    }

    @Test
    void an_unreadable_sorted_view_refuses_all_who_wait_and_is_not_kept() {
        disk.broken = true;
        ask(SORTED);
        ask(SORTED);
        endNext(event());
        disk.broken = false;
        ask(SORTED);

        assertThat(statuses())
                .containsExactly(ReplicaStatus.STORAGE_BROKEN, ReplicaStatus.STORAGE_BROKEN, ReplicaStatus.OK);
    }

    @ParameterizedTest
    @CsvSource({"NONE, OK", "NEW_FILE, STORAGE_BROKEN", "NEW_TOPOLOGY, STORAGE_BROKEN", "LOSS, INCOMPLETE"})
    void a_sorted_view_answers_without_the_disk_only_until_its_partition_changes(
            Disturbance disturbance, ReplicaStatus status) {
        ask(SORTED);
        endAll(event());
        disturb(disturbance, store("k", 1));
        disk.broken = true;
        ask(SORTED);

        assertThat(statuses()).containsExactly(ReplicaStatus.OK, status);
    }

    @ParameterizedTest
    @CsvSource({"weight, false", "price, true"})
    void a_sorted_view_does_not_answer_for_another_order(String attribute, boolean isMerged) {
        ask(SORTED);
        endAll(event());
        disk.broken = true;
        ask(new ListRequest.Sorted(2, P, 0, SORTED.range(), 9, attribute, isMerged));

        assertThat(statuses()).containsExactly(ReplicaStatus.OK, ReplicaStatus.STORAGE_BROKEN);
    }

    @Test
    void a_sorted_view_refuses_excess_requests_and_answers_the_others_after_starting_over() {
        IntStream.rangeClosed(0, 1_024).forEach(i -> ask(SORTED));
        assertThat(replies.removeLast().status()).isEqualTo(ReplicaStatus.OVERLOADED);
        spoilNext(event());

        assertThat(statuses()).hasSize(1_024).containsOnly(ReplicaStatus.OK);
    }

    @Test
    void a_loss_during_the_read_marks_keys_and_bucket_sizes_as_incomplete() {
        ask(KEYS);
        ask(new ListRequest.Buckets(2, P, ""));
        disk.losses.markIncomplete(P);

        assertThat(statuses()).containsExactly(ReplicaStatus.INCOMPLETE, ReplicaStatus.INCOMPLETE);
    }

    @Test
    void a_failed_search_for_expired_items_is_not_an_empty_page() {
        new ExpirySearch(disk).items(1, new ListCommand.ExpiredItems(P, KEYS.range(), 9, "ttl", 1, 0), event());
        spoilNext(event());
        disk.broken = true;
        endAll(event());

        assertThat(outcomes).extracting("failure").containsExactly(Failure.UNAVAILABLE);
    }

    @Test
    void a_sorted_view_without_memory_is_refused_instead_of_being_read_forever() {
        new SortedViews(disk, disk.losses, 0)
                .answer(new SortedViews.Waiter(SORTED, (reply, at) -> replies.add(reply), at -> {}), event());

        assertThat(statuses()).containsExactly(ReplicaStatus.STORAGE_BROKEN);
    }

    private void disturb(Disturbance disturbance, Mutation set) {
        switch (disturbance) {
            case NONE -> {}
            case NEW_FILE -> List.of(new Mutation.DropPartition(P), set).forEach(disk::apply);
            case NEW_TOPOLOGY ->
                view = Views.of(Topologies.of(1, view.ring(), null, null, false, new BitSet()), view.liveness());
            case LOSS -> disk.losses.markIncomplete(P);
            case UNCHECKED_DISK -> view = Views.withUncheckedDisk(view);
            case UNKNOWN_PURGES -> fences.purged = PurgeFence.HIGHEST;
            case PENDING_WRITE -> states.write(List.of(set), this);
            case ENDED_WRITE -> states.persisted(states.write(List.of(set), this));
        }
    }

    private Mutation store(String name, int valueBytes) {
        Version value = new Version(new Dot(7, 1), 1, Content.value(Bytes.of(new byte[valueBytes]), ""));
        Mutation set = new Mutation.SetState(P, Key.of("b", name), Register.alone(value));
        disk.apply(set);
        return set;
    }

    private void ask(ListRequest request) {
        responder.answer(request, event(), (reply, at) -> replies.add(reply));
    }

    private KeyPage page() {
        endAll(event());
        return ((ListReply.Keys) replies.getLast()).page();
    }

    private List<ReplicaStatus> statuses() {
        endAll(event());
        return replies.stream().map(ListReply::status).toList();
    }

    private EventContext event() {
        return new EventContext(fences.cluster(view), new Now(0, 1), this);
    }

    @Override
    public void listDone(long request, ListOutcome outcome) {
        outcomes.add(outcome);
    }

    @Override
    public VersionSet read(int partition, Key key) {
        return VersionSet.EMPTY;
    }

    @Override
    public @Nullable VersionSet read(int partition, Key key, NodeId hintFor) {
        return null;
    }
}
