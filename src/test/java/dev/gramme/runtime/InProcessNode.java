package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.OperationOutcomes;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.ClusterReports;
import dev.gramme.runtime.beans.ClusterTraffic;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.LocalNode.NodeState;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.loops.LoopWrites;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.traffic.ClusterTop;
import dev.gramme.storage.NodeStorage;
import dev.gramme.testing.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/** A real node in the test's JVM, without Quarkus. It offers the parts that {@link NodeBeans} offers in a server. */
public final class InProcessNode implements LocalNode, ServingNode, AutoCloseable {
    private final NodeConfig config;
    private final LoadMeters loadMeters;
    private final RunningNode node;
    private final long startedNanos = System.nanoTime();
    private final List<String> stopReasons = new CopyOnWriteArrayList<>();

    static {
        // Outside Quarkus, the first Uni sets up context propagation, which fails if two nodes do that at once.
        Uni.createFrom().item(() -> true).await().indefinitely();
    }

    /** @param http the address that the node announces for its HTTP API, host:port */
    public InProcessNode(NodeConfig config, String http, Vertx vertx, MeterRegistry meters) {
        this.config = config;
        loadMeters = new LoadMeters(meters);
        node = RunningNode.start(
                ServerSettings.of(config, http),
                http,
                new NodeCertificates(config),
                vertx,
                new NodeMetrics(meters),
                loadMeters,
                (reason, cause) -> stopReasons.add(reason + ": " + cause));
    }

    /** The settings of a small node that is a cluster of its own, unless {@code flags} says otherwise. */
    public static NodeConfig alone(Path directory, Map<String, String> flags) {
        Map<String, String> settings =
                new HashMap<>(Map.of("node-id", "n1", "replicas", "1", "partitions", "8", "loops", "2"));
        settings.put("data", directory.toString());
        settings.put("bridge", "127.0.0.1:" + FreePorts.next());
        settings.putAll(flags);
        return new NodeConfig(setting -> NodeConfig.Given.of(settings.get(setting.name()), "test"));
    }

    public NodeStorage storage() {
        return node.parts.storage;
    }

    /** Whether the node tells its control plane that it has nothing left to hand off. */
    boolean reportsEmpty() {
        return node.parts.observer.observeStorage(Long.MAX_VALUE).isEmpty();
    }

    public void persist(List<Mutation> mutations) {
        LoopWrites.persist(node.parts.loops, storage(), mutations);
    }

    /** Begins to read the size that the setting "follow" names. */
    void follow(Consumer<FollowedChange> audit) {
        node.startFollowing(audit);
    }

    void askToStop() {
        node.askToStop();
    }

    boolean mayStop() {
        return node.mayStop();
    }

    /** Waits until the node serves every partition. */
    public void awaitReady() {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .until(() -> state().recovered() && node.parts.antiEntropy.partitionsIncomplete() == 0);
    }

    @Override
    public RequestCoordinator coordinator() {
        return new RetryingCoordinator(node.parts.loops);
    }

    @Override
    public OperationOutcomes outcomes() {
        return new OperationOutcomes(loadMeters);
    }

    public ClusterReports reports() {
        return node.parts.reports;
    }

    public ClusterTraffic traffic() {
        return new ClusterTop(node.parts.reports);
    }

    @Override
    public RingAdmin ring() {
        return node.parts.control;
    }

    public AntiEntropy antiEntropy() {
        return node.parts.antiEntropy;
    }

    @Override
    public Buckets buckets() {
        return node.buckets();
    }

    @Override
    public AccessKeys accessKeys() {
        return node.accessKeys();
    }

    @Override
    public VectorClocks contexts() {
        return node.vectorClocks();
    }

    public Backups backups() {
        return node.backups();
    }

    @Override
    public TransactionCoordinator transactions() {
        return node.transactions();
    }

    /** No timer runs the upkeep of tables in this node. */
    public Uni<?> runTableUpkeep() {
        return node.parts.tables.runUpkeepOnce();
    }

    public BulkDeletes bulkDeletes() {
        return node.parts.bulkDeletes;
    }

    @Override
    public NodeId id() {
        return node.id();
    }

    @Override
    public String clusterName() {
        return config.get(Settings.CLUSTER);
    }

    @Override
    public NodeState state() {
        return node.state();
    }

    @Override
    public long uptimeNanos() {
        return System.nanoTime() - startedNanos;
    }

    @Override
    public boolean isFirstBoot() {
        return node.isFirstBoot();
    }

    @Override
    public Optional<String> clockProblem() {
        return node.clockProblem();
    }

    @Override
    public List<String> problems() {
        return node.problems();
    }

    @Override
    public SortedMap<NodeId, Long> hints() {
        return node.hints();
    }

    /** Stops the node, and fails if it met an error that would have stopped a server. */
    @Override
    public void close() {
        node.drainAndClose(System.nanoTime() + TimeUnit.SECONDS.toNanos(5));
        assertThat(stopReasons).as("errors that stop the node").isEmpty();
    }

    @Override
    public long changesLagMillis() {
        return node.parts.loops.changesLagMillis();
    }

    @Override
    public long pendingUpdates() {
        return storage().outboxStore().count();
    }

    @Override
    public List<String> unavailableFiles() {
        return node.parts.storage.status().unavailableFiles();
    }

    @Override
    public Changes changes() {
        return node.parts.changes;
    }
}
