package dev.gramme.sim.tables;

import dev.gramme.model.item.ItemWrite;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.network.MissedNews;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Uses a strong and an always-writable table by name, while it deletes them and creates them again. */
public final class RecreatedTables {
    private static final List<String> NAMES = List.of("strong-again", "writable-again");
    private static final long MISSED_NANOS = 4 * Timeline.SECOND;
    private static final int BURST = 6;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final NamesReachLiveTables checker;
    /** By the name of the table, the item whose put was acknowledged last. */
    private final Map<String, String> lastItems = new TreeMap<>();

    private int requests;
    private boolean isFinished;

    public RecreatedTables(SimCluster cluster, NamesReachLiveTables checker) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork("recreated tables");
        this.checker = checker;
    }

    public void begin() {
        if (cluster.scenario().has(Feature.RECREATED_TABLES)) {
            for (String name : NAMES) {
                repeat(3_000, process -> recreate(process, name));
                repeat(200, process -> use(process, name));
            }
        }
    }

    public void finish() {
        isFinished = true;
    }

    private void repeat(int meanMillis, Consumer<NodeProcess> action) {
        if (isFinished) {
            return;
        }
        if (!cluster.serving().isEmpty()) {
            NodeProcess process = random.pick(cluster.serving());
            cluster.node(process.node()).run(process, () -> action.accept(process));
        }
        timeline.after(
                random.between(meanMillis / 2, 3L * meanMillis / 2) * Timeline.MILLI, () -> repeat(meanMillis, action));
    }

    private void recreate(NodeProcess process, String name) {
        String prefix = TableBuckets.prefix(name);
        SimNode other = random.pick(cluster.nodes());
        if (lastItems.containsKey(name) && random.chance(0.6)) {
            other.missedNews()
                    .set(
                            prefix,
                            random.chance(0.5)
                                    ? Set.of(MissedNews.Kind.GOSSIP)
                                    : Set.of(MissedNews.Kind.GOSSIP, MissedNews.Kind.CORRECTIONS));
            timeline.after(MISSED_NANOS, () -> other.missedNews().end(prefix));
        }
        checker.checkItems(prefix);
        delete(process, name, () -> {
            create(process, name, () -> {});
            for (int i = 0; i < BURST && other.process() instanceof NodeProcess asked; i++) {
                timeline.after(1 + random.exponential(Timeline.MILLI), () -> other.run(asked, () -> use(asked, name)));
            }
        });
    }

    void delete(NodeProcess process, String name, Runnable ifAcknowledged) {
        change(process, name, present -> present == null ? null : present.retired(), agreed -> {
            if (agreed.after() != null) {
                checker.deleted(agreed.after().bucket());
            }
            ifAcknowledged.run();
        });
    }

    void create(NodeProcess process, String name, Runnable ifAcknowledged) {
        SimNode node = cluster.node(process.node());
        Table table = Table.of(SessionTables.definitionOf(name));
        TableAgreement.Change creation = present -> {
            String bucket = TableBuckets.next(
                    name, table.isAlwaysWritable(), node.buckets(), node.now().wallMillis());
            return present != null
                    ? null
                    : TableBuckets.properties(
                            bucket, table, true, process.view().ring().replicas());
        };
        change(process, name, creation, agreed -> ifAcknowledged.run());
    }

    private void change(
            NodeProcess process, String name, TableAgreement.Change change, Consumer<TableAgreement.Agreed> then) {
        if (!isFinished) {
            new TablesOfProcess(cluster, process).changeAndAnnounce(name, "again" + ++requests, change, then);
        }
    }

    private void use(NodeProcess process, String name) {
        boolean isWrite = random.chance(0.5);
        String item = isWrite ? "item" + ++requests : lastItems.getOrDefault(name, "none");
        ItemRequest request = ItemRequest.at(cluster, process, name, item);
        if (request == null || isFinished) {
            return;
        }
        if (isWrite) {
            put(request, item);
        } else if (random.chance(0.3)) {
            request.scan(() -> checker.answered(request, false));
        } else {
            request.get(isFound -> checker.read(request, isFound));
        }
    }

    private void put(ItemRequest request, String item) {
        String condition = random.chance(0.3) ? "attribute_not_exists(id)" : "";
        ItemWrite put = ItemWrites.of(request.table, "PUT", condition, ItemWrite.Returned.NONE, Map.of());
        Runnable acknowledged = () -> {
            checker.put(request);
            lastItems.put(request.table.name(), item);
        };
        if (!request.table.isAlwaysWritable() && random.chance(0.25)) {
            request.transact(put, item, acknowledged);
        } else {
            request.write(put, item, acknowledged);
        }
    }
}
