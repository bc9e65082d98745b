package dev.gramme.protocol.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.request.ByteBudget;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.core.history.ValueChange;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishers and readers, at a node whose reads end only when the test says so. */
class ChangeStreamsTest implements ChangeStreams.Node, LocalClient {
    private static final NodeId SELF = new NodeId("n1");
    private static final Shard SHARD = new Shard("b", 5, 0);
    private static final Now NOW = new Now(0, 0);
    private static final GetOutcome EMPTY = new GetOutcome.Read(VersionSet.EMPTY, 0, null, 0);

    private ClusterView view = Views.of(
            Claim.first(8, 1, List.of(new RingMember(SELF, "a", 100))), new TreeMap<>(Map.of(SELF, Liveness.UP)));
    private final ChangeStreams streams = new ChangeStreams(SELF, this, this, "run", ByteBudget.BASE_HEAP_BYTES);
    private final Queue<BiConsumer<GetOutcome, Now>> gets = new ArrayDeque<>();
    private final List<Message> sent = new ArrayList<>();
    private final List<ChangesOutcome> answers = new ArrayList<>();
    private final Queue<BiConsumer<PutOutcome, Now>> puts = new ArrayDeque<>();
    private PutCommand lastPut;
    private Key lastRead;
    private Consumer<Now> lastTimer;
    private boolean isHistory;
    private boolean reachesMajority;
    private Now now = NOW;

    @ParameterizedTest
    @CsvSource({"false,8000", "true,8000"})
    void a_full_publisher_refuses_notices_until_it_has_room_again(boolean history, int bound) {
        isHistory = history;
        announce(1, 0, 1);
        announce(2, 1, bound - 1);
        announce(3, bound, 1);
        assertThat(sent).isEmpty();

        announce(4, bound + 1, 1);
        assertThat(sent).containsExactly(new Message.ReplicaPutReply(4, ReplicaStatus.INCOMPLETE));

        gets.remove().accept(new GetOutcome.Failed(Failure.UNAVAILABLE, "no majority"), NOW);
        assertThat(sent).hasSize(4);
        announce(5, bound + 1, 1);
        assertThat(sent).hasSize(4);
    }

    @Test
    void the_readers_of_all_shards_share_one_bound_and_wait_for_their_turn() {
        int readers = ChangeStreams.MAX_READS + 8;
        for (int i = 0; i < readers; i++) {
            read(new Shard("b", 5, i % 2));
        }
        endReadOfHead(1);
        endReadOfHead(1);

        for (int ended = 0; ended < readers; ended++) {
            assertThat(answers).hasSize(ended);
            assertThat(gets).hasSize(Math.min(ChangeStreams.MAX_READS, readers - ended));
            gets.remove().accept(EMPTY, NOW);
        }
        assertThat(answers).hasSize(readers).hasOnlyElementsOfType(ChangesOutcome.Found.class);
    }

    @Test
    void a_reader_beyond_the_bound_of_a_shard_is_refused() {
        IntStream.rangeClosed(0, ChangeStreams.MAX_WAITING_READERS).forEach(i -> read(SHARD));

        assertThat(answers).singleElement().extracting("failure").isEqualTo(Failure.OVERLOADED);
    }

    @ParameterizedTest
    @CsvSource({"10,20", "400000,3", "1048576,1"})
    void the_size_of_the_last_value_decides_how_many_the_next_reader_asks_for_at_once(int bytes, int atOnce) {
        streams.read(new ChangeStreams.Query(Position.first(SHARD), 1, 1_000, true), answers::add);
        endReadOfHead(20);
        gets.remove().accept(found(Content.value(Bytes.of(new byte[bytes]), "")), NOW);

        read(SHARD);

        assertThat(gets).hasSize(atOnce);
    }

    @Test
    void an_answer_ends_with_the_value_that_fills_it_although_more_were_read() {
        read(SHARD);
        endReadOfHead(20);
        gets.remove().accept(EMPTY, NOW);
        while (!gets.isEmpty()) {
            gets.remove().accept(found(Content.value(Bytes.of(new byte[600_000]), "")), NOW);
        }

        ChangesOutcome.Found answer = (ChangesOutcome.Found) answers.getFirst();
        assertThat(answer.events()).hasSize(3);
        assertThat(answer.next().index()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"OVERLOADED,3", "NO_MEMORY,1", "UNAVAILABLE,1"})
    void a_failed_read_of_a_value_ends_the_answer_unless_only_a_queue_was_full(Failure failure, int events) {
        read(SHARD);
        endReadOfHead(3);
        gets.remove().accept(EMPTY, NOW);
        gets.remove().accept(new GetOutcome.Failed(failure, "refused"), NOW);
        lastTimer.accept(NOW);
        while (!gets.isEmpty()) {
            gets.remove().accept(EMPTY, NOW);
        }

        assertThat(((ChangesOutcome.Found) answers.getFirst()).events()).hasSize(events);
    }

    @Test
    void a_position_whose_page_has_expired_is_gone() {
        read(SHARD);
        endReadOfPage(9);
        gets.remove().accept(EMPTY, NOW);

        assertThat(answers).singleElement().isInstanceOf(ChangesOutcome.Gone.class);
    }

    @Test
    void a_reader_that_is_far_behind_gets_some_events_before_it_times_out_on_a_slow_link() {
        streams.read(new ChangeStreams.Query(Position.first(SHARD), 100, 1_000, false), answers::add);
        endReadOfPage(90);
        for (int page = 1; answers.isEmpty(); page++) {
            now = new Now(page * 300_000_000L, 0);
            endReadOfPage(page);
        }

        assertThat(answers).singleElement().extracting("next").isEqualTo(new Position(SHARD, 3, 0, 0));
    }

    /** The head is page 9. A stamp of 0 is that of version 0.4. */
    @ParameterizedTest
    @CsvSource({
        "5-0-9-0,   0, 0, Found",
        "5-0-9-0,   0, 7, Found",
        "5-0-9-0-6, 6, 7, Found",
        "5-0-9-0-7, 6, 7, Found",
        "5-0-9-1-7, 6, 7, Found",
        "5-0-9-0,   6, 7, Gone",
        "5-0-9-0-4, 6, 7, Gone",
        "5-0-9-1-6, 6, 7, Gone",
        "5-0-10-0-6, 6, 7, Gone",
        "5-0-11-0-7, 6, 7, Gone"
    })
    void a_position_is_served_only_if_it_comes_from_the_present_pages(
            String position, long previous, long stamp, String outcome) {
        streams.read(new ChangeStreams.Query(Position.parse("b", position), 100, 1_000, false), answers::add);
        endReadOfPage(9, previous, stamp);

        assertThat(answers)
                .extracting(answer -> answer.getClass().getSimpleName())
                .containsExactly(outcome);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 9, 10})
    void a_waiting_reader_learns_at_once_that_its_head_was_replaced(int page) {
        streams.read(new ChangeStreams.Query(new Position(SHARD, 10, 0, 7), 100, 60_000, false), answers::add);
        endReadOfPage(9, 6, 7);
        assertThat(answers).isEmpty();

        streams.received(SELF, new ShardMessage.Published(SHARD));
        endReadOfPage(page, 20, 21);

        assertThat(answers).singleElement().isInstanceOf(ChangesOutcome.Gone.class);
    }

    @Test
    void an_unknown_stream_is_gone_once_a_majority_does_not_know_it_either() {
        read(new Shard("b", 6, 0));
        reachesMajority = true;
        read(new Shard("b", 6, 0));

        assertThat(answers).hasExactlyElementsOfTypes(ChangesOutcome.Failed.class, ChangesOutcome.Gone.class);
    }

    @Test
    void now_waits_for_every_loop_and_does_not_trust_one_that_may_have_lost_notices() {
        streams.end(SHARD, answers::add);
        long id = ((ShardMessage.Flush) sent.getLast()).id();
        streams.received(SELF, new ShardMessage.Flushed(id, SHARD, 0, 2, true));
        streams.received(SELF, new ShardMessage.Flushed(id + 1, SHARD, 1, 2, true));
        streams.received(SELF, new ShardMessage.Flushed(id, SHARD, 1, 2, false));
        assertThat(gets).isEmpty();

        streams.received(SELF, new ShardMessage.Flushed(id, SHARD, 1, 2, true));
        endReadOfPage(9, 6, 7);

        assertThat(answers).singleElement().extracting("next").isEqualTo(new Position(SHARD, 10, 0, 7));
    }

    @Test
    void the_publishers_of_many_shards_of_a_history_take_turns() {
        isHistory = true;
        allShards().forEach(shard -> streams.received(SELF, new ShardMessage.Changed(1, shard, keys(0, 1))));

        failReadsInTurn();

        assertThat(sent).hasSize(ChangeStream.MAX_SHARDS);
    }

    @Test
    void heads_of_unknown_size_are_read_in_turns() {
        allShards().forEach(this::read);

        failReadsInTurn();

        assertThat(answers).hasSize(ChangeStream.MAX_SHARDS);
    }

    @Test
    void a_head_is_not_replaced_until_its_page_is_copied() {
        announce(1, 0, 1);
        endReadOfPage(3);
        assertThat(lastPut.key()).isEqualTo(SHARD.page(3));

        puts.remove().accept(new PutOutcome.Failed(Failure.UNAVAILABLE, "no majority"), NOW);

        assertThat(sent).containsExactly(new Message.ReplicaPutReply(1, ReplicaStatus.INCOMPLETE));
        assertThat(puts).isEmpty();
    }

    @Test
    void a_publisher_does_not_overwrite_the_head_of_a_rival() {
        announce(1, 0, 1);
        gets.remove().accept(EMPTY, NOW);
        gets.remove().accept(EMPTY, NOW);
        assertThat(lastPut.key()).isEqualTo(SHARD.head());
        assertThat(lastPut.mode()).isEqualTo(Preconditions.replacing(null));

        puts.remove().accept(new PutOutcome.Failed(Failure.CONDITION_FAILED, "the key has a value"), NOW);

        assertThat(lastRead).isEqualTo(SHARD.head());
        assertThat(sent).isEmpty();
    }

    @Test
    void a_stream_of_keys_waits_for_every_member_that_is_up() {
        view = FiveNodes.without().view();
        streams.end(SHARD, answers::add);
        ShardMessage flushed = new ShardMessage.Flushed(((ShardMessage.Flush) sent.getLast()).id(), SHARD, 0, 1, true);

        FiveNodes.OWNERS.forEach(owner -> streams.received(owner, flushed));
        assertThat(gets).isEmpty();

        FiveNodes.OTHERS.forEach(fallback -> streams.received(fallback, flushed));
        assertThat(gets).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_head_that_there_was_no_memory_to_keep_is_read_again_for_the_next_reader(boolean hasMovedOn) {
        Version large = new Version(new Dot(1, 1), 1, Content.value(Bytes.of(new byte[Page.MAX_BYTES]), ""));
        Page.Entry change = new Page.Entry(Key.of("b", "k"), new ValueChange(new Dot(1, 2), 0, false, large, large));
        GetOutcome first = found(new Page(1, 0, List.of(change), Page.Link.NONE).encode());
        List<Shard> shards = allShards().subList(0, ChangeStreams.BASE_CACHED_BYTES / change.sizeBytes() + 1);
        for (Shard shard : shards) {
            read(shard);
            gets.remove().accept(first, NOW);
        }
        read(shards.getFirst());
        assertThat(gets).isEmpty();
        answers.clear();

        read(shards.getLast());
        assertThat(lastRead).isEqualTo(shards.getLast().head());
        if (hasMovedOn) {
            endReadOfPage(2);
            assertThat(lastRead).isEqualTo(shards.getLast().page(1));
        }
        gets.remove().accept(first, NOW);

        assertThat(((ChangesOutcome.Found) answers.getFirst()).events()).hasSize(1);
    }

    private List<Shard> allShards() {
        return Shard.allOf("b", buckets().get("b").stream());
    }

    private void failReadsInTurn() {
        int atOnce = ChangeStreams.BASE_PAGE_BYTES_IN_FLIGHT / PageReservation.LARGE_PAGE_BYTES;
        for (int left = ChangeStream.MAX_SHARDS; left > 0; left--) {
            assertThat(gets).hasSize(Math.min(left, atOnce));
            gets.remove().accept(new GetOutcome.Failed(Failure.UNAVAILABLE, "no majority"), NOW);
        }
    }

    private void endReadOfPage(int number) {
        endReadOfPage(number, 0, 0);
    }

    private void endReadOfPage(int number, long previous, long stamp) {
        Page page = new Page(
                number, 0, List.of(new Page.Entry(Key.of("b", "k"), null)), new Page.Link(stamp, previous, 1, false));
        gets.remove().accept(found(page.encode()), now);
    }

    private void announce(long id, int firstKey, int count) {
        streams.received(SELF, new ShardMessage.Changed(id, SHARD, keys(firstKey, count)));
    }

    private static List<Key> keys(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> Key.of("b", "k" + i))
                .toList();
    }

    private void read(Shard shard) {
        streams.read(new ChangeStreams.Query(Position.first(shard), 100, 1_000, true), answers::add);
    }

    private void endReadOfHead(int entries) {
        Page first = new Page(
                1,
                0,
                keys(0, entries).stream().map(key -> new Page.Entry(key, null)).toList(),
                Page.Link.NONE);
        gets.remove().accept(found(first.encode()), NOW);
    }

    private static GetOutcome found(Content value) {
        return GetOutcome.Read.ofStrongKey(new Version(new Dot(1, 1), 1, value), 1);
    }

    @Override
    public ClusterView view() {
        return view;
    }

    @Override
    public Catalogue buckets() {
        return Catalogue.EMPTY.with(BucketProperties.defaults("b", 1)
                .withStream(new ChangeStream(isHistory, ChangeStream.MAX_SHARDS, SHARD.stream())));
    }

    @Override
    public void compareBuckets(Consumer<Boolean> then) {
        then.accept(reachesMajority);
    }

    @Override
    public Now now() {
        return now;
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        gets.add(then);
        lastRead = command.key();
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        puts.add(then);
        lastPut = command;
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        throw new AssertionError(command);
    }

    /** No timer fires. */
    @Override
    public void after(int millis, Consumer<Now> then) {
        lastTimer = then;
    }
}
