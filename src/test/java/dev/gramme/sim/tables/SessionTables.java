package dev.gramme.sim.tables;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.UsedTables;
import dev.gramme.model.table.Value;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Workload;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sessions in tables of both kinds, and renews some just when they expire. Now and then it disables a table's
 * time to live, or deletes the table and creates it again.
 */
public final class SessionTables {
    private static final List<String> NAMES = List.of("strong", "writable", "strong-changing", "writable-changing");
    static final String DEFINITION = """
            {"Table":{"TableName":"%s","KeySchema":[{"AttributeName":"id"}],
              "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]},
             "Tags":{"gramme:always-writable":"%s"}}""";

    private static final int MAX_CHECKS = 30;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Map<NodeProcess, SlowUpkeep> upkeeps = new LinkedHashMap<>();
    private final SortedMap<String, Write> writesOfRecords = new TreeMap<>();

    /** By their buckets. */
    private final SortedMap<String, TableLife> tables = new TreeMap<>();

    private final OnlyDueItemsVanish checker;

    private final NamesReachLiveTables names;
    private int requests;
    private boolean isFinished;

    private SessionTables(SimCluster cluster, NamesReachLiveTables names) {
        this.names = names;
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("session tables");
        this.checker = new OnlyDueItemsVanish(cluster, tables.values());
    }

    public static List<SessionTables> of(SimCluster cluster, NamesReachLiveTables names) {
        return cluster.workload().equals(Workload.TABLES) ? List.of(new SessionTables(cluster, names)) : List.of();
    }

    public void begin() {
        NAMES.forEach(name -> changeTable(cluster.serving().getFirst(), name));
        timeline.runUntil(timeline.nowNanos() + 2 * Timeline.SECOND);
        actNowAndThen();
    }

    public void finish() {
        isFinished = true;
    }

    /** Waits for the upkeep, ends it, and returns what it should have removed. */
    public List<String> awaitUpkeep() {
        long dueSeconds = checker.readClocks().getMin();
        List<String> leftOver;
        int checks = 0;
        do {
            startUpkeep();
            timeline.runUntil(timeline.nowNanos() + 2 * Timeline.SECOND);
            leftOver = checker.leftOver(dueSeconds);
        } while (!leftOver.isEmpty() && ++checks < MAX_CHECKS);
        upkeeps.values().forEach(SlowUpkeep::stop);
        return leftOver;
    }

    /** Returns what the upkeep should not have removed. The cluster must have converged. */
    public List<String> lostItems() {
        return checker.lost();
    }

    private void startUpkeep() {
        cluster.serving()
                .forEach(process -> upkeeps.computeIfAbsent(
                        process,
                        started -> new SlowUpkeep(cluster, started, random, writesOfRecords, this::raceRemoval)));
    }

    private void actNowAndThen() {
        if (isFinished) {
            return;
        }
        startUpkeep();
        if (!cluster.serving().isEmpty()) {
            NodeProcess process = random.pick(cluster.serving());
            String name = random.pick(NAMES);
            TableLife life = find(process, name);
            if (random.chance(life == null ? 0.5 : name.endsWith("changing") ? 0.04 : 0)) {
                changeTable(process, name);
            } else if (life != null) {
                put(process, life);
            }
        }
        timeline.after(random.exponential(50 * Timeline.MILLI), this::actNowAndThen);
    }

    /** Returns the table that this node takes for the present one. */
    private @Nullable TableLife find(NodeProcess process, String name) {
        Catalogue known = Catalogue.of(cluster.node(process.node()).buckets());
        return new UsedTables().find(name, known, this::lifeOf);
    }

    private TableLife lifeOf(BucketProperties bucket) {
        return tables.computeIfAbsent(
                bucket.bucket(),
                name -> new TableLife(name, Table.parse(name, bucket.table().text())));
    }

    private void changeTable(NodeProcess process, String name) {
        SimNode node = cluster.node(process.node());
        boolean isAlwaysWritable = name.startsWith("writable");
        boolean isCreation = find(process, name) == null;
        boolean isDeletion = random.chance(0.5);
        ObjectNode definition = definitionOf(name);
        TableAgreement.Change change = present -> {
            if (isCreation != (present == null)) {
                return null;
            }
            if (isCreation) {
                String bucket = TableBuckets.next(
                        name, isAlwaysWritable, node.buckets(), node.now().wallMillis());
                return properties(bucket, definition.put(Table.TIME_TO_LIVE, TableLife.EXPIRY));
            }
            TableLife life = lifeOf(present);
            if (isDeletion) {
                deletionBegins(life);
                return present.retired();
            }
            if (life.disabling == TableLife.Progress.NONE) {
                life.disabling = TableLife.Progress.SENT;
            }
            return properties(present.bucket(), definition);
        };
        new TablesOfProcess(cluster, process).change(name, "change" + ++requests, change, outcome -> {
            if (!isCreation && outcome instanceof TableAgreement.Agreed agreed && agreed.after() != null) {
                if (isDeletion) {
                    process.compareWithAll(
                            compared -> names.deleted(agreed.after().bucket()));
                } else {
                    lifeOf(agreed.after()).disabling = TableLife.Progress.DONE;
                }
            }
        });
    }

    static ObjectNode definitionOf(String name) {
        return (ObjectNode) StoredItems.parse(Bytes.utf8(DEFINITION.formatted(name, name.startsWith("writable"))));
    }

    private BucketProperties properties(String bucket, ObjectNode definition) {
        return TableBuckets.properties(
                bucket, Table.of(definition), true, cluster.rings().settled().replicas());
    }

    private void deletionBegins(TableLife life) {
        checker.beforeDeletion(life);
        if (life.mayBeDeleted) {
            return;
        }
        life.mayBeDeleted = true;
        for (TableLife.Session session : life.sessions) {
            session.wasSettled = session.renewal != TableLife.Progress.SENT && checker.isSettled(session.key);
        }
    }

    private void put(NodeProcess process, TableLife life) {
        long nowSeconds = cluster.node(process.node()).now().wallMillis() / 1_000;
        long endsSeconds = nowSeconds + (random.chance(0.15) ? random.between(20, 200) : random.between(-2, 1));
        TableLife.Session session = new TableLife.Session(
                ItemRequest.at(cluster, process, life.table.name(), "session" + ++requests),
                endsSeconds,
                life.disabling == TableLife.Progress.DONE);
        Map<String, Value> item =
                new TreeMap<>(Map.of(TableLife.CONTENT, new Value.Text("tea"), TableLife.EXPIRY, seconds(endsSeconds)));
        write(session.put, ItemWrites.of(life.table, "PUT", "", ItemWrite.Returned.NONE, item), () -> {
            life.sessions.add(session);
            if (random.chance(0.3)) {
                timeline.after(random.exponential(Timeline.SECOND), () -> renew(life, session));
            }
        });
    }

    private void raceRemoval(Key key, long listedMillis) {
        checker.beforeRemoval(listedMillis);
        TableLife life = tables.get(key.bucket());
        if (life != null && random.chance(0.5)) {
            life.sessions.stream()
                    .filter(session -> session.key.equals(key))
                    .findFirst()
                    .ifPresent(session -> renew(life, session));
        }
    }

    private void renew(TableLife life, TableLife.Session session) {
        List<NodeProcess> informed = cluster.serving().stream()
                .filter(process -> find(process, life.table.name()) == life)
                .toList();
        if (isFinished || life.mayBeDeleted || session.renewal != TableLife.Progress.NONE || informed.isEmpty()) {
            return;
        }
        ItemWrite update = ItemWrites.of(
                life.table,
                random.chance(0.5) ? "SET ends = :later" : "REMOVE ends",
                "attribute_exists(cart)",
                ItemWrite.Returned.NONE,
                Map.of("later", seconds(session.endsSeconds + TableLife.RENEWAL_SECONDS)));
        session.renewal = TableLife.Progress.SENT;
        ItemRequest request = ItemRequest.at(
                cluster,
                random.pick(informed),
                life.table.name(),
                session.key.name().text());
        write(request, update, () -> {
            session.renewal = TableLife.Progress.DONE;
            session.lastWrite = request;
        });
    }

    private static Value seconds(long since1970) {
        return new Value.Decimal(BigDecimal.valueOf(since1970));
    }

    private void write(ItemRequest request, ItemWrite write, Runnable ifAcknowledged) {
        request.write(write, "write" + ++requests, () -> {
            names.answered(request, true);
            ifAcknowledged.run();
        });
    }
}
