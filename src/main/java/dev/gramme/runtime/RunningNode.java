package dev.gramme.runtime;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.node.ControlPlane;
import dev.gramme.protocol.node.ControlSettings;
import dev.gramme.protocol.node.DataPlane;
import dev.gramme.protocol.node.DataPlaneSettings;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.Event;
import dev.gramme.protocol.node.background.BackgroundController;
import dev.gramme.protocol.node.follow.FollowTimings;
import dev.gramme.protocol.node.transition.PersistedTopology;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.doctor.NodeFacts;
import dev.gramme.runtime.doctor.NodeProblem;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.follow.PodObserver;
import dev.gramme.runtime.loops.BulkDeleteLoop;
import dev.gramme.runtime.loops.ChangesLoop;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.DataLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.loops.MemberReports;
import dev.gramme.runtime.loops.MessageRouter;
import dev.gramme.runtime.loops.TableLoop;
import dev.gramme.runtime.loops.TransactionLoop;
import dev.gramme.runtime.metrics.DiskMetrics;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.metrics.ProcessMetrics;
import dev.gramme.runtime.security.NewKeyFile;
import dev.gramme.runtime.security.NewKeyWatch;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.security.OpenAccess;
import dev.gramme.runtime.security.PlainTraffic;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.runtime.traffic.ClusterTop;
import dev.gramme.runtime.traffic.TrafficTimer;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.StorageStatus;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.transport.HostAndPort;
import io.quarkus.runtime.ImageMode;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** A running node. This class starts its parts, tells how they are, and stops them in order. */
final class RunningNode {
    private static final Logger LOG = Logger.getLogger("gramme");

    final ControlLoop control;
    final DataLoops loops;
    final AntiEntropy antiEntropy;
    final BulkDeleteLoop bulkDeletes;
    final TableLoop tables;
    final ChangesLoop changes;
    final MemberReports reports;

    private final ServerSettings settings;
    private final NodeStorage storage;
    private final @Nullable PersistedTopology persistedTopology;
    private final SharedBackgroundController background;
    private final NodeEnvironment environment;

    private final ProblemSources problemSources;
    private final PlainTraffic plainTraffic;
    private final PeerBridge peerBridge;
    private final SeedResolver seeds;
    private final SettingsWatch settingsWatch;
    private final Optional<FollowLoop> following;
    private final TrafficTimer trafficTimer;
    private final NewKeyWatch newKeyWatch;
    private final StorageWatch storageWatch;
    private final BackupAge backupAge;
    private final OpenAccess openAccess;

    private volatile boolean draining;

    /**
     * Starts a node: opens the data directory and replays its log, makes the loops, opens the bridge to the other
     * nodes, and lets everything run.
     *
     * @param http the address at which the REST API listens, host:port
     * @param onStop stops the node; receives the reason and its cause
     * @throws StartRefusedException if this node can't use the data directory, or if the bridge's port is in use
     */
    static RunningNode start(
            ServerSettings settings,
            String http,
            NodeCertificates certificates,
            Vertx vertx,
            NodeMetrics metrics,
            LoadMeters loadMeters,
            BiConsumer<String, @Nullable Throwable> onStop) {
        NodeStorage storage;
        try {
            storage = NodeStorage.open(settings.storage());
        } catch (DataDirectoryException e) {
            throw new StartRefusedException(String.valueOf(e.getMessage()), e);
        }
        try {
            storage.openFiles();
            if (ImageMode.current().isNativeImage()) {
                System.gc(); // Promotes the objects of the open files before any client has to wait for that.
            }
            RunningNode node =
                    new RunningNode(settings, http, storage, certificates, vertx, metrics, loadMeters, onStop);
            node.run();
            node.register(metrics);
            return node;
        } catch (RuntimeException e) {
            storage.close();
            throw e instanceof DataDirectoryException || e instanceof UncheckedIOException
                    ? new StartRefusedException(String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    /** Makes the parts, from the disk to the network. */
    private RunningNode(
            ServerSettings settings,
            String http,
            NodeStorage storage,
            NodeCertificates certificates,
            Vertx vertx,
            NodeMetrics metrics,
            LoadMeters loadMeters,
            BiConsumer<String, @Nullable Throwable> onStop) {
        this.settings = settings;
        this.storage = storage;
        plainTraffic = new PlainTraffic(List.of(HostAndPort.parse(http), settings.bind()), certificates);
        background = new SharedBackgroundController(new BackgroundController(settings.backgroundPace()));

        persistedTopology = TopologyWriter.load(storage);
        settings.initialMembership().checkReachable(persistedTopology);
        ControlSettings controlSettings = settings.controlSettings();
        NewKeyFile newKeys = new NewKeyFile(settings.storage().directory());
        StoredAccessKeys accessKeys = storedAccessKeys(newKeys, controlSettings.runId());
        PersistedBuckets persistedBuckets = new PersistedBuckets(storage);
        ControlPlane controlPlane =
                new ControlPlane(controlSettings, persistedBuckets.load(), accessKeys, persistedTopology);
        environment = new NodeEnvironment(
                settings,
                storage,
                persistedBuckets,
                metrics,
                controlPlane.view(),
                accessKeys.isSaved() ? accessKeys.table() : null,
                onStop);
        if (settings.followed() != null) {
            controlPlane.follow(FollowTimings.DEFAULT);
        }
        control = new ControlLoop(controlPlane, environment);
        loops = dataLoops();

        Path dataDirectory = settings.storage().directory();
        reports = new MemberReports(
                settings.self(),
                () -> loadMeters.read(dataDirectory),
                task -> vertx.executeBlocking(Executors.callable(task), false),
                () -> control.cluster().members().stream()
                        .map(member -> member.id())
                        .toList(),
                (to, message) -> environment.bridge().transport().send(to, message));
        reports.provide(ClusterTop.TOPIC, environment.traffic()::report);
        trafficTimer = new TrafficTimer(environment.traffic(), vertx);
        settingsWatch = new SettingsWatch(settings.announced(), control, reports, vertx);
        changes = new ChangesLoop(settings.self(), loops, control, environment, vertx);
        TransactionLoop transactions = new TransactionLoop(settings.self(), loops, environment, vertx);
        peerBridge = PeerBridge.open(
                settings, certificates, vertx, new MessageRouter(loops, control, reports, changes, transactions));
        openAccess = new OpenAccess(http, settings.storage().directory().toString(), environment::accessKeys);
        environment.connect(loops, control, peerBridge, openAccess, transactions);
        seeds = new SeedResolver(
                settings.initialMembership().seeds(), addresses -> control.execute(new Event.SeedsResolved(addresses)));
        antiEntropy = new LocalAntiEntropy(settings.self(), control, loops, storage, environment.reports());
        backupAge = new BackupAge(dataDirectory, vertx);
        storageWatch = new StorageWatch(dataDirectory, storage, antiEntropy, metrics, vertx);
        environment.onNewView(storageWatch::lookAtRebuild);
        following = Optional.ofNullable(settings.followed())
                .map(source -> new FollowLoop(
                        source,
                        new PodObserver(settings.self(), dataDirectory, storage, control, loops, antiEntropy),
                        control));
        newKeyWatch = new NewKeyWatch(newKeys, control, vertx);
        bulkDeletes = new BulkDeleteLoop(
                settings.self(),
                settings.partitions(),
                loops,
                background.of(BackgroundWork.DELETES),
                vertx,
                environment.stopOnFailureOf("a background delete or the upkeep of tables"));
        tables = bulkDeletes.tables(settings.self(), control, environment);
        problemSources = new ProblemSources(
                control,
                storage,
                antiEntropy,
                seeds,
                settingsWatch,
                following,
                certificates,
                environment,
                openAccess,
                plainTraffic);
    }

    /** The keys that the last run has saved, and those that the operator has put on this machine. */
    private StoredAccessKeys storedAccessKeys(NewKeyFile newKeys, long runId) {
        boolean mayLack = persistedTopology == null
                || IntStream.range(0, settings.partitions()).anyMatch(storage.incompletePartitions()::isIncomplete);
        StoredAccessKeys saved = PersistedAccessKeys.load(storage, mayLack, runId);
        AccessKeyTable all = newKeys.addTo(saved.table());
        return saved.withTable(settings.firstKey() == null ? all : all.installed(settings.firstKey()));
    }

    private DataLoops dataLoops() {
        DataPlaneSettings planeSettings = settings.planeSettings(storage.maxQueuedBytes());
        List<DataLoop> made = new ArrayList<>();
        for (int loop = 0; loop < settings.loops(); loop++) {
            DataPlane plane = new DataPlane(
                    planeSettings,
                    loop,
                    environment.view(),
                    storage.store(),
                    storage.merkleTrees(),
                    storage.hints(),
                    storage.outboxStore(),
                    storage.dots(),
                    storage.incompletePartitions(),
                    background);
            made.add(new DataLoop(loop, plane, storage, environment));
        }
        return new DataLoops(made, settings.partitions());
    }

    private void run() {
        peerBridge.setPeers(new Effect.PublishPeers(settings.initialMembership().bridges()));
        loops.start();
        control.start();
        seeds.start(environment.stopOnFailureOf("looking up the seeds"));
        storageWatch.start();
        reports.provide(NodeFacts.TOPIC, this::facts);
        settingsWatch.start();
        newKeyWatch.start();
        bulkDeletes.start();
        changes.start();
        trafficTimer.start();
        plainTraffic.warning().ifPresent(LOG::warn);
        storage.onStatusChange(this::storageChanged);
        storage.scrub().setBudget(background.of(BackgroundWork.SCRUB));
        storage.scrub().setIntervalMillis(settings.scrubMillis());
        storage.setBackgroundBudgets(background);
    }

    private void register(NodeMetrics metrics) {
        new StorageMetrics(storage, antiEntropy, metrics).register();
        DiskMetrics.register(metrics, storageWatch::space, storage.fsyncTimes());
        ProcessMetrics.register(metrics, settings.self(), ServerSettings.version());
        new BridgeMetrics(peerBridge.transport().counts(), metrics).register();
        plainTraffic.register(metrics);
        new RingMetrics(settings.self(), control, loops, metrics).register();
        antiEntropy.repairs().register(metrics);
        new BackgroundMetrics(background, metrics).register();
        antiEntropy.purges().register(metrics);
        openAccess.register(metrics);
        backupAge.register(metrics);
        following.ifPresent(loop -> loop.register(metrics));
        metrics.gauge(
                "gramme.changes.lag.seconds",
                "Age of the oldest change on this node that is not yet in its change stream",
                () -> loops.changesLagMillis() / 1e3);
    }

    void startFollowing(Consumer<FollowedChange> audit) {
        following.ifPresent(loop -> loop.start(audit, environment.stopOnFailureOf("reading the size of the cluster")));
    }

    /** Sends the readers of streams to other nodes, and begins to find out when this node {@link #mayStop}. */
    void askToStop() {
        changes.stopReaders();
        following.ifPresent(FollowLoop::terminate);
    }

    boolean mayStop() {
        return following.map(FollowLoop::mayStop).orElse(true);
    }

    boolean hasStuckLoop() {
        return control.isStuck() || loops.isAnyStuck();
    }

    void certificatesChanged() {
        peerBridge.transport().certificatesChanged();
    }

    private void storageChanged() {
        StorageStatus disk = storage.status();
        storageWatch.statusChanged(disk);
        announce(disk);
        if (!disk.logFailure().isEmpty()) {
            environment.stop("the disk failed: " + disk.logFailure(), null);
        }
    }

    /**
     * Tells the control plane whether this node takes requests and writes. The lock keeps the news in order: an older
     * report about the disk must not take back the news that the node is stopping.
     */
    private synchronized void announce(StorageStatus disk) {
        control.selfChanged(!draining, disk.writable());
    }

    Buckets buckets() {
        return new LocalBuckets(settings.partitions(), control, tables, environment);
    }

    AccessKeys accessKeys() {
        return new LocalAccessKeys(control, environment);
    }

    VectorClocks vectorClocks() {
        return new ContextTokens(new ContextToken(settings.clusterKeys().toArray(Bytes[]::new)), control);
    }

    TransactionCoordinator transactions() {
        return environment.transactions();
    }

    Backups backups() {
        return new LocalBackups(settings.partitions(), loops, storage, environment.transactions(), backupAge);
    }

    NodeId id() {
        return settings.self();
    }

    boolean isFirstRun() {
        return persistedTopology == null;
    }

    SortedMap<NodeId, Long> hints() {
        return storage.hints().counts();
    }

    private long deliverableHints() {
        return hints().entrySet().stream()
                .filter(owner -> control.view().isWritable(owner.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    LocalNode.NodeState state() {
        boolean live = !control.isStuck() && !loops.isAnyStuck();
        return new NodeHealth(
                        environment.accessKeys() != null,
                        storage.status(),
                        antiEntropy.partitionsIncomplete(),
                        problems(),
                        live,
                        draining)
                .state();
    }

    List<String> problems() {
        return problemSources.problems();
    }

    private NodeFacts facts() {
        List<NodeProblem> problems = problemSources.withRules();
        return NodeFacts.read(
                storage, loops.changesLagMillis(), control.sites(), antiEntropy.purges(), problems, backupAge.last());
    }

    Optional<String> loneWarning() {
        return NodeHealth.ofLoneNode(settings.initialMembership(), persistedTopology);
    }

    /** Describes the started node in one line for the log. */
    String describe() {
        return NodeHealth.atStart(settings, persistedTopology, storage.status());
    }

    /**
     * Announces that this node will restart. The other members route requests around it at once, but it still serves
     * those that it gets.
     */
    void beginDraining() {
        draining = true;
        changes.stopReaders();
        announce(storage.status());
    }

    /**
     * Waits for the outbox, for requests in flight and for hints that can be delivered, but not beyond {@code
     * deadlineNanos}. Then closes everything in order.
     */
    void drainAndClose(long deadlineNanos) {
        beginDraining();
        // This node may be the only publisher, whose requests are refused from the next step on.
        long halfTimeNanos = deadlineNanos - (deadlineNanos - System.nanoTime()) / 2;
        new ShutdownHandoff(storage.outboxStore()::count, halfTimeNanos).await();
        loops.finishRequests(deadlineNanos);
        new ShutdownHandoff(this::deliverableHints, deadlineNanos).await();
        seeds.close();
        following.ifPresent(FollowLoop::close);
        storageWatch.close();
        settingsWatch.close();
        newKeyWatch.close();
        trafficTimer.close();
        control.close();
        loops.close();
        environment.close();
        peerBridge.close();
        storage.close();
    }
}
