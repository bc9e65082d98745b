package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knobs;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PartialEffects;
import dev.gramme.protocol.core.RecordingEffects;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.dataplane.EmptyOutboxStore;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.DeliveryQueue;
import dev.gramme.protocol.outbox.EntryState;
import dev.gramme.testing.generators.TestBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PassesTest implements IndexStore {
    private static final List<Index> INDEXES = List.of(new Index("town", List.of("/town"), 1, true));

    private final MemoryDisk disk = new MemoryDisk(1);
    private final RecordingEffects out = new RecordingEffects();
    private ClusterState cluster = FiveNodes.without();
    private final Passes passes = new Passes(
            FiveNodes.OWNERS.getFirst(),
            LoopPartitions.ALL,
            cluster.view().ring().partitions(),
            this,
            new DeliveryQueue(new EmptyOutboxStore(), entry -> true, Knobs.USUAL),
            new EntryRequests(new PendingRequests()));
    private boolean isIncomplete = true;
    private int checks;
    private final List<KeyRange> listed = new ArrayList<>();
    private long millis;

    /** Entries of a dropped index may still arrive after the first check. */
    @Test
    void waiting_for_an_incomplete_partition_does_not_lengthen_the_pause_between_checks() {
        pass(30_000);
        assertThat(checks).isZero();

        isIncomplete = false;
        pass(30_000);

        assertThat(checks).isGreaterThan(1);
    }

    @Test
    void only_changes_that_may_need_a_pass_start_a_check() {
        BucketProperties indexed = BucketProperties.builder("b")
                .indexes(Indexes.of(INDEXES))
                .build()
                .at(1);
        isIncomplete = false;
        change(indexed);
        pass(120_000);

        assertThat(checksAfter(BucketProperties.builder("other").ttlSeconds(9).build()))
                .isZero();
        assertThat(checksAfter(BucketProperties.builder("table")
                        .table(new TableDefinition("{}", false))
                        .indexes(Indexes.of(INDEXES))
                        .build()
                        .at(1)))
                .isZero();
        assertThat(checksAfter(indexed.with(new Indexes(List.of(), true)).at(2)))
                .isOne();
    }

    @Test
    void a_series_of_changes_of_tables_shares_one_later_check() {
        addTables();

        for (int i = 0; i < 8; i++) {
            assertThat(checksAfter(table(i).at(2))).isZero();
        }
        assertThat(checksAfter(table(8).retired().at(2))).isZero();
        pass(5_000);

        assertThat(checks).isOne();
    }

    @Test
    void a_new_index_does_not_wait_for_that_check() {
        addTables();
        Index added = new Index("street", List.of("/street"), 2, true);

        assertThat(checksAfter(table(0).at(2))).isZero();
        assertThat(checksAfter(table(1).with(Indexes.of(List.of(added))).at(2))).isOne();
    }

    @Test
    void an_erasure_does_not_wait_for_that_check() {
        addTables();
        assertThat(checksAfter(table(0).retired().at(2))).isZero();

        assertThat(passes.hurryRemovals()).isTrue();
        pass(2_000);

        assertThat(checks).isOne();
        assertThat(passes.hurryRemovals()).isFalse();
    }

    @Test
    void an_erasure_waits_until_the_check_that_it_has_hurried_begins() {
        addTables();
        assertThat(checksAfter(table(0).retired().at(2))).isZero();
        passes.hurryRemovals();

        assertThat(passes.isBusy()).isFalse();
        assertThat(passes.hurryRemovals()).isTrue();
    }

    private void addTables() {
        isIncomplete = false;
        IntStream.range(0, 400).forEach(i -> change(table(i)));
        pass(120_000);
    }

    private static BucketProperties table(int number) {
        return BucketProperties.builder("table" + number)
                .table(new TableDefinition("{}", false))
                .indexes(Indexes.of(INDEXES))
                .build()
                .at(1);
    }

    private void change(BucketProperties bucket) {
        cluster = cluster.withBuckets(cluster.buckets().with(bucket));
    }

    private int checksAfter(BucketProperties changed) {
        checks = 0;
        change(changed);
        pass(2_000);
        return checks;
    }

    @Test
    void markers_are_listed_beyond_a_page_that_ends_early() {
        isIncomplete = false;

        pass(30_000);

        assertThat(listed.get(1))
                .isEqualTo(listed.getFirst().behind(listed.getFirst().from()));
    }

    @Test
    void a_page_that_is_cut_short_continues_with_the_next_value() {
        store(Key.of("b", "1"), document("other", 1 << 20));
        store(Key.of("b", "2"), document("town", 1));
        Pass pass = begin(new Pass.Values(KeyRange.all("b"), INDEXES));
        assertThat(out.written).isEmpty();
        tick(pass);

        assertThat(out.written).hasExactlyElementsOfTypes(Mutation.SetPendingUpdate.class);
    }

    @Test
    void an_entry_whose_value_has_no_live_owner_does_not_count_as_checked() {
        Key entry = Entries.of(Key.of("b", "k"), document("town", 1), INDEXES, 8)
                .keySet()
                .iterator()
                .next();
        store(entry, new EntryState(5, true, 0).toVersionSet());
        cluster = cluster.withView(Views.of(cluster.view().ring(), new TreeMap<>()));
        Pass pass = begin(new Pass.Doubts(
                new KeyRange(entry.bucket(), Bytes.EMPTY, FullName.of(Bytes.EMPTY), null, true, false)));
        tick(pass);

        assertThat(pass.isOver()).isFalse();
    }

    private void store(Key key, VersionSet state) {
        disk.apply(new Mutation.SetState(FiveNodes.PARTITION, key, state));
    }

    private static VersionSet document(String field, int length) {
        Bytes json = Bytes.utf8("{\"" + field + "\":\"" + "x".repeat(length) + "\"}");
        return Register.alone(new Version(new Dot(7, 1), 5, Content.value(json, "application/json")));
    }

    private Pass begin(Pass.Step step) {
        Pass pass = new Pass(
                FiveNodes.PARTITION,
                List.of(step),
                this,
                new DeliveryQueue(new EmptyOutboxStore(), entry -> true, Knobs.USUAL),
                new EntryRequests(new PendingRequests()));
        tick(pass);
        return pass;
    }

    private void tick(Pass pass) {
        pass.tick(new TestBudget(), new EventContext(cluster, new Now(0, 1), out));
    }

    private void pass(long forMillis) {
        for (long end = millis + forMillis; millis < end; millis += 100) {
            passes.tick(
                    new TestBudget(),
                    new EventContext(cluster, new Now(millis * 1_000_000, millis), new PartialEffects() {}));
        }
    }

    @Override
    public BucketPage buckets(int partition, String after) {
        checks += partition == FiveNodes.PARTITION ? 1 : 0;
        return new BucketPage(List.of(), true);
    }

    @Override
    public KeyPage list(int partition, KeyRange range, int maxKeys, long wallMillis) {
        listed.add(range);
        if (!disk.owned.isEmpty()) {
            return disk.list(partition, range, maxKeys, false, wallMillis);
        }
        return new KeyPage(List.of(), listed.size() == 1 ? range.from() : null);
    }

    @Override
    public boolean isIncomplete(int partition) {
        return isIncomplete;
    }

    @Override
    public boolean catchUpWith(NodeId owner, int partition, long sinceNanos) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public VersionSet read(int partition, Key key) {
        return disk.read(partition, key);
    }

    @Override
    public List<WriteId> merge(List<Message.KeyState> states, EventContext event) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void get(GetCommand command, Consumer<GetOutcome> then, EventContext event) {
        throw new UnsupportedOperationException();
    }
}
