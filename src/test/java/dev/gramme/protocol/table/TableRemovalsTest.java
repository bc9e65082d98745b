package dev.gramme.protocol.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.Value;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.background.ReclaimPace;
import dev.gramme.protocol.core.client.FaultyClient;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.deletion.DeletionSettings;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.testing.generators.TestBudget;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The evidence that the upkeep of tables needs before it deletes an item. */
class TableRemovalsTest implements TableAgreement.Node, LocalClient {
    private static final String BUCKET = TableBuckets.next("shop", false, new TreeMap<>(), 0);
    private static final Key ANN = Key.of(BUCKET, "ann");

    private final MiniCluster nodes = new MiniCluster(1, 1);
    private final NodeId self = nodes.ids.getFirst();
    private final Timeline timeline = new Timeline();
    private BucketProperties bucket;
    private Now.Trust trust = Now.Trust.CONFIRMED;
    private boolean hasMajorityForSettings = true;
    private Runnable beforeWrite = () -> {};
    private Consumer<ListCommand> beforeListing = command -> {};
    private Catalogue otherTables = Catalogue.EMPTY;

    @BeforeEach
    void writeExpiredItem() {
        ObjectNode definition =
                ItemWrites.ALWAYS_WRITABLE.definition().deepCopy().put(Table.TIME_TO_LIVE, "until");
        definition.remove(Table.TAGS);
        bucket = TableBuckets.properties(BUCKET, Table.of(definition), true, 1).at(1);
        nodes.bucket(bucket);
        writeItemThatExpiresIn(-60);
    }

    @Test
    void an_item_expires_only_by_a_confirmed_time() {
        trust = Now.Trust.UNCONFIRMED;
        assertThat(survivesScan()).isTrue();

        trust = Now.Trust.CONFIRMED;
        assertThat(survivesScan()).isFalse();
    }

    @Test
    void an_item_expires_only_if_a_majority_has_the_ttl_setting() {
        hasMajorityForSettings = false;
        assertThat(survivesScan()).isTrue();

        hasMajorityForSettings = true;
        assertThat(survivesScan()).isFalse();
    }

    @Test
    void an_item_that_is_renewed_during_the_scan_stays() {
        beforeWrite = () -> writeItemThatExpiresIn(60);

        assertThat(survivesScan()).isTrue();
    }

    @Test
    void a_table_is_emptied_only_once_it_is_marked_as_deleted() {
        BackgroundDeletes deletes = new BackgroundDeletes(
                self,
                nodes.ring.partitions(),
                new DeletionSettings(2, 100, 100, 100, 1_000, 3_000),
                this,
                new TestBudget());
        DeletedTables tables = new DeletedTables(this, deletes);
        tables.empty(() -> {});
        timeline.runUntil(timeline.nowNanos() + Timeline.MILLI);
        assertThat(deletes.running()).isEmpty();

        bucket = bucket.retired().at(2);
        nodes.bucket(bucket);
        tables.empty(() -> {});
        timeline.runUntil(timeline.nowNanos() + Timeline.MILLI);
        assertThat(nodes.held(self, ANN).values()).isEmpty();
    }

    @Test
    void a_deleted_table_is_emptied_although_its_background_delete_was_cancelled() {
        FaultyClient client = new FaultyClient(this);
        client.fails = command -> command.key().equals(ANN);
        BackgroundDeletes deletes = new BackgroundDeletes(
                self,
                nodes.ring.partitions(),
                new DeletionSettings(2, 100, 100, 100, 1_000, 3_000),
                client,
                new TestBudget());
        bucket = bucket.retired().at(2);
        nodes.bucket(bucket);
        DeletedTables tables = new DeletedTables(this, deletes);
        for (int cancelled = 0; cancelled < 2; cancelled++) {
            tables.empty(() -> {});
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
            deletes.cancel(deletes.running().getFirst().id(), answer -> {});
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
            assertThat(deletes.running()).isEmpty();
        }

        client.fails = command -> false;
        tables.empty(() -> {});
        timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);

        assertThat(nodes.held(self, ANN).values()).isEmpty();
    }

    @Test
    void an_item_stays_if_expiry_is_disabled_during_the_scan() {
        beforeListing = command -> {
            if (command instanceof ListCommand.ExpiredItems) {
                bucket = TableBuckets.properties(BUCKET, ItemWrites.ALWAYS_WRITABLE, true, 1)
                        .at(2);
            }
        };

        assertThat(survivesScan()).isTrue();
    }

    @Test
    void tables_without_items_cost_neither_a_request_nor_a_search_each() {
        for (int i = 0; i < 200; i++) {
            addExpiringTable((i % 2 == 0 ? "before" : "trailing") + i);
        }

        assertThat(survivesScan()).isFalse();

        assertThat(nodes.lists).hasSize(nodes.ring.partitions() + 1);
        assertThat(nodes.lists.values().stream()
                        .mapToInt(outcome -> outcome instanceof ListOutcome.DueTables due ? due.searches() : 0)
                        .sum())
                .isOne();
    }

    @Test
    void a_table_beyond_the_first_page_of_buckets_is_searched() {
        for (int i = 0; i < 300; i++) {
            String name = addExpiringTable("before" + i);
            nodes.disks
                    .get(self)
                    .apply(new Mutation.SetState(
                            nodes.ring.partitionOf(ANN), keyBeside(ANN, name), nodes.held(self, ANN)));
        }
        // The other tables have only filled the page, and need not be scanned.
        beforeListing = command -> otherTables = Catalogue.EMPTY;

        assertThat(survivesScan()).isFalse();
    }

    @Test
    void a_scan_parses_only_the_definitions_that_have_changed() {
        ExpiringTables tables = new ExpiringTables();
        String removed = addExpiringTable("first");
        addExpiringTable("kept");
        ListCommand.ExpiringTable kept = tables.in(otherTables).getLast();

        String added = addExpiringTable("added");
        otherTables = otherTables.with(otherTables.get(removed).retired());
        List<ListCommand.ExpiringTable> after = tables.in(otherTables);

        assertThat(after).extracting(ListCommand.ExpiringTable::bucket).containsExactly(added, kept.bucket());
        assertThat(after.getLast()).isSameAs(kept);
    }

    /** Returns its bucket. */
    private String addExpiringTable(String name) {
        String added = TableBuckets.next(name, false, new TreeMap<>(), 0);
        Table table = Table.parse(added, bucket.table().text().replace("shop", name));
        otherTables =
                otherTables.with(TableBuckets.properties(added, table, true, 1).at(1));
        return added;
    }

    private Key keyBeside(Key other, String inBucket) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> Key.of(inBucket, "k" + i))
                .filter(key -> nodes.ring.partitionOf(key) == nodes.ring.partitionOf(other))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void an_item_that_cannot_be_read_is_left_to_the_next_scan() {
        FaultyClient client = new FaultyClient(this);
        client.fails = command -> command instanceof GetCommand && command.key().equals(ANN);
        List<Long> ended = new ArrayList<>();
        new ExpiryScan(
                        self,
                        "failing",
                        this,
                        nodes::view,
                        new InternalClient(client),
                        new ReclaimPace(1_000),
                        ended::add)
                .start(new ExpiringTables().in(catalogue()));
        timeline.runUntil(Timeline.SECOND);

        assertThat(ended).hasSize(1);
        assertThat(nodes.held(self, ANN).values()).hasSize(1);
        assertThat(survivesScan()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_table_whose_delete_cannot_begin_or_finish_is_not_marked_as_emptied(boolean begins) {
        FaultyClient client = new FaultyClient(this);
        client.fails = command -> !begins || command.key().equals(ANN);
        BackgroundDeletes deletes = new BackgroundDeletes(
                self,
                nodes.ring.partitions(),
                new DeletionSettings(2, 100, 100, 100, 1_000, 3_000),
                client,
                new TestBudget());
        bucket = bucket.retired().at(2);
        AtomicBoolean hasEnded = new AtomicBoolean();

        // Marking the table would call learn, which fails the test.
        new DeletedTables(this, deletes).empty(() -> hasEnded.set(true));
        assertThat(hasEnded).isFalse();
        timeline.runUntil(Timeline.SECOND);
        assertThat(hasEnded).isTrue();
    }

    private void writeItemThatExpiresIn(int seconds) {
        Item item = ItemWrites.KEY.with(
                "until", new Value.Decimal(BigDecimal.valueOf(nodes.wallMillis() / 1_000 + seconds)));
        nodes.send(
                self,
                nodes.command(ANN, CausalContext.EMPTY, StoredItems.encode(item).text())
                        .withMode(Preconditions.NONE));
    }

    private boolean survivesScan() {
        new ExpiryScan(self, "scan", this, nodes::view, new InternalClient(this), new ReclaimPace(1_000), reads -> {})
                .start(new ExpiringTables().in(catalogue()));
        timeline.runUntil(timeline.nowNanos() + Timeline.SECOND);
        return !nodes.held(self, ANN).values().isEmpty();
    }

    private Now now() {
        return new Now(timeline.nowNanos(), nodes.wallMillis(), nodes.wallMillis(), trust);
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        boolean fails = !hasMajorityForSettings && command.key().bucket().equals(Catalogue.AGREEMENTS);
        GetOutcome outcome = fails
                ? new GetOutcome.Failed(Failure.UNAVAILABLE, "no majority")
                : nodes.gets.get(nodes.send(self, command));
        after(0, now -> then.accept(outcome, now));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        beforeWrite.run();
        after(0, now -> then.accept(nodes.puts.get(nodes.send(self, command)), now));
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        beforeListing.accept(command);
        after(0, now -> then.accept(nodes.lists.get(nodes.send(self, command)), now));
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        timeline.after(millis * Timeline.MILLI, () -> then.accept(now()));
    }

    @Override
    public Catalogue catalogue() {
        return otherTables.with(bucket);
    }

    @Override
    public void draft(BucketProperties drafted, BiConsumer<BucketProperties, Optional<Rejection>> then) {
        throw new AssertionError("drafts " + drafted);
    }

    @Override
    public void learn(List<BucketProperties> buckets, Runnable then) {
        throw new AssertionError("learns " + buckets);
    }
}
