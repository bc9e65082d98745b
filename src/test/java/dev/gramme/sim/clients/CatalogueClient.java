package dev.gramme.sim.clients;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.sim.checks.CatalogueKeepsChanges;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.scenario.Workload;
import dev.gramme.sim.tables.TablesOfProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sets single properties of plain buckets, and creates, updates and deletes tables, at any node and without waiting for
 * earlier answers. The definition of a table lists the changes that have made it.
 */
public final class CatalogueClient {
    private static final List<String> TABLES = List.of("orders", "sessions", "users");
    private static final int BUCKETS = 8;

    /** So many that nodes compare segments. */
    private static final int DELETED_BEFORE = 800;

    private final SimCluster cluster;
    private final Randomness random;
    private final CatalogueKeepsChanges checker;
    private int changes;
    private boolean finished;

    private CatalogueClient(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random().fork("catalogue");
        this.checker = cluster.catalogue();
    }

    public static List<CatalogueClient> of(SimCluster cluster) {
        return cluster.workload().equals(Workload.CATALOGUE) ? List.of(new CatalogueClient(cluster)) : List.of();
    }

    public void begin() {
        List<BucketProperties> deleted = IntStream.range(0, DELETED_BEFORE)
                .mapToObj(i -> TableAgreement.emptied(defaults(TableBuckets.prefix("old" + i) + "000001s")))
                .toList();
        cluster.serving().forEach(process -> process.post(new ControlEvent.LearnBuckets(1, deleted)));
        cluster.timeline().after(Timeline.SECOND / 10, () -> {
            checker.beginCounting(DELETED_BEFORE);
            changeNowAndThen();
        });
    }

    public void finish() {
        finished = true;
    }

    private BucketProperties defaults(String bucket) {
        return BucketProperties.defaults(bucket, cluster.scenario().replicas());
    }

    private void changeNowAndThen() {
        if (finished) {
            return;
        }
        if (!cluster.serving().isEmpty()) {
            NodeProcess process = random.pick(cluster.serving());
            if (random.chance(0.3)) {
                setProperty(process, "settings." + random.below(BUCKETS));
            } else {
                changeTable(process, random.pick(TABLES));
            }
        }
        cluster.timeline().after(random.exponential(Timeline.SECOND / 15), this::changeNowAndThen);
    }

    /** As in a REST request, the other properties are those that the node knows. */
    private void setProperty(NodeProcess process, String bucket) {
        BucketProperties known = catalogueOf(process).getOrDefault(bucket, defaults(bucket));
        BucketProperty<?> named = cluster.quorums().mayBeStrict() && random.chance(0.4)
                ? BucketProperty.QUORUM
                : random.pick(
                        List.of(BucketProperty.POLICY, BucketProperty.R, BucketProperty.TTL, BucketProperty.INDEXES));
        List<Index> indexes = List.of(Index.of("by" + random.below(3), List.of("/city")));
        BucketProperties asked = BucketProperties.builder(bucket)
                .policy(
                        named.equals(BucketProperty.POLICY)
                                ? random.pick(List.of(ConflictPolicy.SIBLINGS, ConflictPolicy.LAST_WRITE_WINS))
                                : known.policy())
                .quorums(
                        named.equals(BucketProperty.R)
                                ? 1 + random.below(cluster.scenario().replicas())
                                : known.r(),
                        known.w())
                .ttlSeconds(named.equals(BucketProperty.TTL) ? ++changes : known.ttlSeconds())
                .quorum(
                        named.equals(BucketProperty.QUORUM)
                                ? random.pick(List.of(BucketQuorum.values()))
                                : known.quorum())
                .build()
                .with(named.equals(BucketProperty.INDEXES) ? Indexes.of(indexes) : known.indexes());
        process.changeBuckets(
                request -> {
                    checker.asked(
                            process, request, asked, named, cluster.timeline().nowNanos());
                    return new ControlEvent.SetBucket(request, asked, Set.of(named));
                },
                answer -> {});
    }

    private void changeTable(NodeProcess process, String table) {
        String id = "<" + ++changes + ">";
        boolean deletes = random.chance(0.25);
        agree(
                process,
                table,
                id,
                present -> {
                    if (present == null) {
                        long wallMillis = cluster.node(process.node()).now().wallMillis();
                        String bucket = TableBuckets.next(table, false, catalogueOf(process), wallMillis);
                        return BucketProperties.builder(bucket)
                                .policy(ConflictPolicy.STRONG)
                                .quorums(1, 1)
                                .table(new TableDefinition(id, false))
                                .build();
                    }
                    if (deletes) {
                        checker.mayDelete(present);
                        return present.retired();
                    }
                    return present.with(new TableDefinition(
                            Objects.requireNonNull(present.table()).text() + id, false));
                },
                outcome -> {
                    if (outcome instanceof TableAgreement.Agreed agreed) {
                        checker.agreed(agreed);
                    }
                });
    }

    private void agree(
            NodeProcess process,
            String table,
            String id,
            TableAgreement.Change change,
            Consumer<TableAgreement.Outcome> done) {
        new TablesOfProcess(cluster, process).change(table, id, change, done);
    }

    /** Compares each table with its strong key, as the upkeep of tables does, and returns the findings. */
    public List<String> settleAndCheck() {
        Set<String> open = new HashSet<>(TABLES);
        for (String table : TABLES) {
            agree(random.pick(cluster.serving()), table, "", present -> null, outcome -> open.remove(table));
        }
        // A read may complete an unanswered change, which takes many round trips. Only then can gossip spread it.
        Timeline timeline = cluster.timeline();
        long deadlineNanos = timeline.nowNanos() + 10 * Timeline.SECOND;
        while (!open.isEmpty() && timeline.nowNanos() < deadlineNanos) {
            timeline.runUntil(timeline.nowNanos() + Timeline.SECOND / 10);
        }
        timeline.runUntil(timeline.nowNanos() + 2 * Timeline.SECOND);
        return checker.findings(
                cluster.serving().stream().map(this::catalogueOf).toList(), cluster.history());
    }

    private Catalogue catalogueOf(NodeProcess process) {
        return Catalogue.of(cluster.node(process.node()).buckets());
    }
}
