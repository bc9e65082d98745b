package dev.gramme.sim.queries;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.dynamodb.RecentEntries;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.item.ItemCall;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.protocol.query.TableReader;
import dev.gramme.sim.clients.strong.ItemClient;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.tables.TablesOfProcess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A table of either kind, with a local and a global index. One client changes its items, and others page through them,
 * each page at another node.
 */
public final class QueriedTable {
    static final int GROUPS = 6;
    static final int ITEMS = 30;
    static final int PRICES = 10 * ITEMS;

    private static final String NAME = "queried";
    private static final int MAX_REFUSALS = 3;
    private static final String DEFINITION = """
            {"Table":{"TableName":"queried",
             "KeySchema":[{"AttributeName":"id"},{"AttributeName":"nr","KeyType":"RANGE"}],
             "AttributeDefinitions":[
              {"AttributeName":"id","AttributeType":"S"},{"AttributeName":"nr","AttributeType":"N"},
              {"AttributeName":"shelf","AttributeType":"S"},{"AttributeName":"price","AttributeType":"N"}],
             "LocalSecondaryIndexes":[{"IndexName":"byPrice","Projection":{"ProjectionType":"ALL"},
              "KeySchema":[{"AttributeName":"id"},{"AttributeName":"price","KeyType":"RANGE"}]}],
             "GlobalSecondaryIndexes":[{"IndexName":"byShelf","Projection":{"ProjectionType":"KEYS_ONLY"},
              "KeySchema":[{"AttributeName":"shelf"},{"AttributeName":"price","KeyType":"RANGE"}]}]},
             "Tags":{"gramme:always-writable":"%s"}}""";

    /** Makes an item so large that its entries hold projections. */
    private static final Value PADDING = new Value.Text("x".repeat(5_000));

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Table table;
    private final String bucket;
    private final PagesShowEachItemOnce checker;
    private final Map<NodeProcess, RecentEntries> recentEntries = new LinkedHashMap<>();
    private boolean isKnownToAll;
    private boolean isFinished;
    private int creations;
    private int writes;

    private QueriedTable(SimCluster cluster) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("queried table");
        this.table = Table.of((ObjectNode) StoredItems.parse(Bytes.utf8(DEFINITION.formatted(random.chance(0.3)))));
        this.bucket = TableBuckets.next(
                NAME,
                table.isAlwaysWritable(),
                new TreeMap<>(),
                cluster.nodes().getFirst().now().wallMillis());
        this.checker = new PagesShowEachItemOnce(cluster);
    }

    public static Optional<QueriedTable> of(SimCluster cluster) {
        return cluster.scenario().has(Feature.QUERIES) ? Optional.of(new QueriedTable(cluster)) : Optional.empty();
    }

    public void begin() {
        create();
        actNowAndThen();
    }

    public void finish() {
        isFinished = true;
    }

    public List<String> violations() {
        return checker.violations();
    }

    static Value.Scalar group(int number) {
        return new Value.Text("group" + number % GROUPS);
    }

    private void create() {
        if (isFinished || !informed().isEmpty()) {
            return;
        }
        BucketProperties properties = TableBuckets.properties(
                bucket, table, true, cluster.rings().settled().replicas());
        if (!cluster.serving().isEmpty()) {
            new TablesOfProcess(cluster, random.pick(cluster.serving()))
                    .change(NAME, NAME + ++creations, present -> present == null ? properties : null, outcome -> {});
        }
        timeline.after(Timeline.SECOND, this::create);
    }

    private List<NodeProcess> informed() {
        return cluster.serving().stream()
                .filter(process -> knowsTable(process.node()))
                .toList();
    }

    private boolean knowsTable(NodeId node) {
        return cluster.node(node).buckets().containsKey(bucket);
    }

    private void actNowAndThen() {
        if (isFinished) {
            return;
        }
        isKnownToAll |= cluster.rings().settled().memberIds().stream().allMatch(this::knowsTable);
        if (isKnownToAll && !informed().isEmpty()) {
            NodeProcess process = random.pick(informed());
            StoredTable stored = new StoredTable(
                    table, cluster.node(process.node()).buckets().get(bucket), cluster.partitions());
            if (writes < ITEMS || random.chance(0.4)) {
                write(process, stored);
            } else {
                readPage(Search.draw(stored, random), null, 0);
            }
        }
        timeline.after(random.exponential((writes < ITEMS ? 20 : 120) * Timeline.MILLI), this::actNowAndThen);
    }

    /** Puts each item once, and then changes a third of them. Concurrent puts of an always-writable item would mix. */
    private void write(NodeProcess process, StoredTable stored) {
        int number = writes < ITEMS ? writes : random.below(ITEMS / 3);
        boolean isDelete = writes++ >= ITEMS && (table.isAlwaysWritable() || random.chance(0.3));
        Item key = Item.EMPTY.with("id", group(number)).with("nr", ItemWrites.number(number));
        Item item = isDelete ? Item.EMPTY : withAttributes(key, number);
        cluster.history().losses().inspectVotes(stored.keyOf(key), timeline.nowNanos());
        PagesShowEachItemOnce.Put put = checker.sent(number, item);
        ItemWrite write = new ItemWrite(
                table,
                isDelete ? key : item,
                isDelete,
                null,
                null,
                new ItemWrite.Shown(ItemWrite.Returned.NONE, false, false));
        ItemClient.writeOnce(process, new ItemCall(stored.keyOf(key), write, Bytes.utf8(NAME + writes), false), () -> {
            put.acknowledgedNanos = timeline.nowNanos();
            RecentEntries recent = recentEntriesOf(process);
            recent.add(stored.keyOf(key));
            stored.entriesOf(write.item(), stored.bucket().indexes().all()).forEach(recent::add);
        });
    }

    /** No two items get the same price, so the indexes have only one order. */
    private Item withAttributes(Item key, int number) {
        Item item = key.with("shelf", group(random.below(GROUPS)))
                .with("note", random.chance(0.15) ? PADDING : ItemWrites.number(writes));
        return random.chance(0.1)
                ? item
                : item.with("price", ItemWrites.number(number + ITEMS * random.below(PRICES / ITEMS)));
    }

    private RecentEntries recentEntriesOf(NodeProcess process) {
        return recentEntries.computeIfAbsent(process, started -> new RecentEntries(timeline::nowNanos));
    }

    private void readPage(Search search, @Nullable Item start, int refusals) {
        if (isFinished || refusals == MAX_REFUSALS || informed().isEmpty()) {
            return;
        }
        NodeProcess process = random.pick(informed());
        Reservation memory = random.chance(0.3) ? new ScarceMemory(random, 0.05) : Reservation.UNCOUNTED;
        PagesShowEachItemOnce.Answer answer = checker.asked(search, start, memory);
        TableReader reader =
                new TableReader(search.stored(), process::view, timeline::nowNanos, recentEntriesOf(process));
        NodeReadings.run(
                search.page(reader, start, answer).read(memory),
                process,
                timeline,
                answer::noteRead,
                page -> {
                    answer.check(page);
                    if (page.lastEvaluatedKey() instanceof Item last
                            && violations().isEmpty()) {
                        timeline.after(random.exponential(30 * Timeline.MILLI), () -> readPage(search, last, refusals));
                    }
                },
                () -> timeline.after(100 * Timeline.MILLI, () -> readPage(search, start, refusals + 1)));
    }
}
