package dev.gramme.runtime;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.controlplane.eviction.EvictionTimings;
import dev.gramme.protocol.controlplane.follow.FollowTimings;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.DataPlaneSettings;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.doctor.LocalProbes;
import dev.gramme.runtime.doctor.NodeFacts;
import dev.gramme.runtime.erasure.ErasureLoop;
import dev.gramme.runtime.follow.AttemptFile;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.follow.PodObserver;
import dev.gramme.runtime.graal.NativePatches;
import dev.gramme.runtime.loops.BulkDeleteLoop;
import dev.gramme.runtime.loops.ChangesLoop;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.DataLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.loops.MemberReports;
import dev.gramme.runtime.loops.MessageRouter;
import dev.gramme.runtime.loops.ReserveThread;
import dev.gramme.runtime.loops.TableLoop;
import dev.gramme.runtime.loops.TransactionLoop;
import dev.gramme.runtime.metrics.DiskMetrics;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.metrics.ProcessMetrics;
import dev.gramme.runtime.persistence.PersistedAccessKeys;
import dev.gramme.runtime.persistence.PersistedBuckets;
import dev.gramme.runtime.persistence.PersistedDiskEpochs;
import dev.gramme.runtime.persistence.TopologyWriter;
import dev.gramme.runtime.security.ClusterKeys;
import dev.gramme.runtime.security.NewKeyFile;
import dev.gramme.runtime.security.NewKeyWatch;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.security.OpenAccess;
import dev.gramme.runtime.security.PlainTraffic;
import dev.gramme.runtime.settings.InitialMembership;
import dev.gramme.runtime.settings.SettingsWatch;
import dev.gramme.runtime.traffic.ClusterTop;
import dev.gramme.runtime.traffic.TrafficTimer;
import dev.gramme.runtime.vitals.Absences;
import dev.gramme.runtime.vitals.MachineSensors;
import dev.gramme.runtime.vitals.NameLookups;
import dev.gramme.runtime.vitals.NodeSensors;
import dev.gramme.runtime.vitals.UnresolvedStart;
import dev.gramme.runtime.vitals.VitalsWatch;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.settings.Durability;
import dev.gramme.transport.Burst;
import dev.gramme.transport.HostAndPort;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node and their wiring: the storage, the control loop, the data loops, the bridge, and the timers and
 * background jobs around them. Read the constructor to see which part depends on which.
 *
 * <p>Call {@link #start} once, and {@link #close} after draining the node. The order within both and within the
 * constructor matters. For example, the loops must be connected to the bridge before they start, and must stop before
 * the storage closes.
 */
final class NodeParts {
    private static final Logger LOG = Logger.getLogger("gramme");

    final ControlLoop control;
    final DataLoops loops;
    final AntiEntropy antiEntropy;
    final BulkDeleteLoop bulkDeletes;
    final TableLoop tables;
    final ChangesLoop changes;
    final MemberReports reports;
    final ServerSettings settings;
    final InitialMembership membership;
    final ClusterKeys clusterKeys;
    final NodeStorage storage;
    final @Nullable PersistedTopology persistedTopology;
    final NodeEnvironment environment;
    final ProblemSources problemSources;
    final PeerBridge peerBridge;
    final PodObserver observer;
    final Optional<FollowLoop> following;
    final StorageWatch storageWatch;
    final BackupAge backupAge;
    final ErasureLoop erasure;
    final VitalsWatch vitals;
    final Absences absences = new Absences();

    private final SharedBackgroundController background;
    private final ReserveThread reportThread;
    private final PlainTraffic plainTraffic;
    private final SeedResolver seeds;
    private final SettingsWatch settingsWatch;
    private final TrafficTimer trafficTimer;
    private final NewKeyWatch newKeyWatch;
    private final OpenAccess openAccess;
    private final MembershipRecorder membershipRecorder;

    /**
     * Creates the parts, from the disk to the network. The bridge already listens when this returns, but the loops only
     * queue its messages until {@link #start}.
     */
    NodeParts(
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

        // The planes begin with the ring, the buckets and the access keys that the last boot has saved.
        persistedTopology = TopologyWriter.load(storage);
        boolean hasRing =
                persistedTopology != null && persistedTopology.table().settled().version() > 0;
        boolean onlyJoins = !hasRing
                && settings.whyNotFounding().isPresent()
                && !settings.initialMembership().isAlone();
        membership = onlyJoins ? settings.initialMembership().joining() : settings.initialMembership();
        membership.checkReachable(persistedTopology);
        ControlSettings controlSettings = settings.controlSettings(membership);
        NewKeyFile newKeys = new NewKeyFile(settings.storage().directory());
        StoredAccessKeys accessKeys = storedAccessKeys(newKeys, controlSettings.bootId());
        clusterKeys = settings.clusterKeyReader()
                .choose(isAlone(), hasRing, !accessKeys.table().isOpen());
        PersistedBuckets persistedBuckets = new PersistedBuckets(storage);
        ControlPlane controlPlane = new ControlPlane(
                controlSettings,
                persistedBuckets.load(),
                accessKeys,
                PersistedDiskEpochs.load(storage),
                persistedTopology);
        environment = new NodeEnvironment(
                settings,
                storage,
                persistedBuckets,
                metrics,
                controlPlane.view(),
                accessKeys.isSaved() ? accessKeys.table() : null,
                onStop);
        if (settings.followed() != null) {
            controlPlane.follow(FollowTimings.DEFAULT, settings.followedReplicas());
        }
        if (onlyJoins) {
            controlPlane.forbidFounding();
            settings.whyNotFounding().ifPresent(LOG::warn);
        }
        if (!settings.servesAnybody()) {
            controlPlane.neverAssumeOpenAccess();
        }
        controlPlane.evict(EvictionTimings.of(settings.evictAfter()));
        AttemptFile.load(storage).ifPresent(controlPlane::resume);
        control = new ControlLoop(controlPlane, environment);
        storage.suspendActor();
        loops = dataLoops();

        // All receivers of messages must exist before the bridge opens.
        Path dataDirectory = settings.storage().directory();
        reportThread =
                new ReserveThread("gramme-reports", task -> vertx.executeBlocking(Executors.callable(task), false));
        reports = memberReports(loadMeters, dataDirectory);
        reports.provide(ClusterTop.TOPIC, environment.traffic()::report);
        trafficTimer = new TrafficTimer(environment.traffic(), vertx);
        settingsWatch = new SettingsWatch(settings.announced(), control, reports, vertx);
        changes = new ChangesLoop(settings.self(), loops, control, environment, vertx);
        TransactionLoop transactions = new TransactionLoop(settings.self(), loops, environment, vertx);
        NameLookups names = NameLookups.of(settings.names());
        peerBridge = PeerBridge.open(
                settings,
                clusterKeys,
                names,
                certificates,
                vertx,
                new MessageRouter(loops, control, reports, changes, transactions, this::memberStopped));
        openAccess = new OpenAccess(http, dataDirectory.toString(), settings.servesAnybody(), environment::accessKeys);
        environment.connect(loops, control, peerBridge, openAccess, transactions);

        // Timers and background jobs.
        seeds = new SeedResolver(
                membership.seeds(), names, addresses -> control.execute(new ControlEvent.SeedsResolved(addresses)));
        erasure = new ErasureLoop(
                settings.self(),
                ErasureSchedule.of(settings.eraseAfterMillis(), settings.collectAfterMillis()),
                settings.partitions(),
                storage,
                loops,
                control::view,
                environment::buckets,
                reports);
        antiEntropy = new LocalAntiEntropy(settings.self(), control, loops, storage, environment.reports(), erasure);
        backupAge = new BackupAge(storage.lastBackupFile(), vertx);
        storageWatch = new StorageWatch(dataDirectory, storage, antiEntropy, metrics, vertx);
        environment.onNewView(storageWatch::logRebuild);
        environment.onSnapshot(background::membersChanged);
        observer = new PodObserver(settings.self(), dataDirectory, storage, control, antiEntropy);
        following = Optional.ofNullable(settings.followed()).map(source -> new FollowLoop(source, observer, control));
        newKeyWatch = new NewKeyWatch(newKeys, control, vertx);
        membershipRecorder = new MembershipRecorder(settings, control::cluster, vertx);
        bulkDeletes = new BulkDeleteLoop(
                settings.self(),
                settings.partitions(),
                loops,
                background.of(BackgroundWork.DELETES),
                vertx,
                environment.stopOnFailureOf("a background delete or the upkeep of tables"));
        tables = bulkDeletes.tables(settings.self(), control, environment);
        MachineSensors machine = new MachineSensors(
                HostAndPort.parse(http).port(), peerBridge.transport().port(), storageWatch::inodes);
        vitals = new NodeSensors(control, loops, storage, loadMeters)
                .withPurges(settings.collectAfterMillis())
                .watch(
                        settings.self(),
                        environment.readers(),
                        peerBridge.transport(),
                        bulkDeletes,
                        absences,
                        new UnresolvedStart(
                                HostAndPort.parse(controlSettings.bridge()).host(), names),
                        machine,
                        vertx);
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
                plainTraffic,
                clusterKeys,
                settings.whyNotFounding(),
                vitals,
                loadMeters);
    }

    private boolean isAlone() {
        if (persistedTopology == null) {
            return membership.isAlone();
        }
        RingSnapshot rings = persistedTopology.table();
        return membership.isAlone()
                && rings.proposal() == null
                && rings.settled().memberIds().stream().allMatch(settings.self()::equals);
    }

    /** The keys that the last boot has saved, and those that the operator has put on this machine. */
    private StoredAccessKeys storedAccessKeys(NewKeyFile newKeys, long bootId) {
        boolean mayLack = persistedTopology == null
                || PersistedAccessKeys.mayLack(
                        settings.self(),
                        persistedTopology.table().settled(),
                        storage.incompletePartitions()::isIncomplete);
        StoredAccessKeys saved = PersistedAccessKeys.load(storage, mayLack, bootId);
        AccessKeyTable all = newKeys.addTo(saved.table());
        return saved.withTable(settings.firstKey() == null ? all : all.installed(settings.firstKey()));
    }

    private MemberReports memberReports(LoadMeters loadMeters, Path dataDirectory) {
        return new MemberReports(
                settings.self(),
                () -> loadMeters.read(dataDirectory),
                reportThread,
                () -> control.cluster().members().stream()
                        .map(member -> member.id())
                        .toList(),
                (to, message) -> environment.bridge().transport().send(to, message));
    }

    private void memberStopped(NodeId member, String received) {
        String error = Absences.printable(received);
        LOG.warnf("a process of %s has stopped: %s", member, error);
        absences.stopped(member, control.view().bootId(member), error);
    }

    private DataLoops dataLoops() {
        DataPlaneSettings planeSettings = settings.planeSettings();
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

    /**
     * Starts the loops, and then the timers and background jobs.
     *
     * @param facts makes this node's report for {@code gramme doctor}
     * @param onStorageChange called on any thread when the disk fills up, recovers, fails or turns out to be damaged
     */
    void start(Supplier<NodeFacts> facts, Runnable onStorageChange) {
        peerBridge.setPeers(new ControlEffect.PublishPeers(membership.bridges()));
        storage.checkpointAfterRebuild(
                partition -> control.view().topology().settled().owns(settings.self(), partition)
                        && antiEntropy.partitionsIncomplete() == 0);
        loops.start();
        control.start();
        if (settings.storage().durability() != Durability.SYNC
                && !storage.status().keepsActors()) {
            loops.all().getFirst().execute(new DataEvent.UnsyncedCrash(), () -> {});
        }
        seeds.start(environment.stopOnFailureOf("looking up the seeds"));
        storageWatch.start();
        reports.provide(NodeFacts.TOPIC, facts);
        reports.provide(LocalProbes.TOPIC, new LocalProbes(settings.self(), control, peerBridge.transport())::run);
        settingsWatch.start();
        newKeyWatch.start();
        membershipRecorder.start();
        bulkDeletes.start();
        changes.start();
        trafficTimer.start();
        vitals.start();
        plainTraffic.warning().ifPresent(LOG::warn);
        storage.onStatusChange(onStorageChange);
        storage.scrub().setBudget(background.of(BackgroundWork.SCRUB));
        storage.scrub().setIntervalMillis(settings.scrubMillis());
        storage.setBackgroundBudgets(background);
        // The loops hear of all writes of a group before they acknowledge any, so these share their frames.
        storage.reportGroupsIn(Burst::run);
        erasure.start();
    }

    void registerMetrics(NodeMetrics metrics) {
        new StorageMetrics(storage, antiEntropy, metrics).register();
        DiskMetrics.register(metrics, storageWatch::space, storage.fsyncTimes());
        ProcessMetrics.register(metrics, settings.self(), ServerSettings.version());
        NativePatches.report(metrics);
        new BridgeMetrics(peerBridge.transport().counts(), metrics).register();
        plainTraffic.register(metrics);
        environment.clock().register(metrics);
        new RingMetrics(settings.self(), control, loops, metrics).register();
        antiEntropy.repairs().register(metrics);
        new BackgroundMetrics(background, metrics).register();
        antiEntropy.purges().register(metrics);
        environment.epochs().register(metrics);
        openAccess.register(metrics);
        backupAge.register(metrics);
        erasure.register(metrics);
        following.ifPresent(loop -> loop.register(metrics));
        metrics.gauge(
                "gramme.changes.lag.seconds",
                "Age of the oldest change on this node that is not yet in its change stream",
                () -> loops.changesLagMillis() / 1e3);
    }

    /** Stops the seed resolver, the follow loop and the watches, then the loops, the bridge, and last the storage. */
    void close() {
        erasure.close();
        vitals.close();
        seeds.close();
        following.ifPresent(FollowLoop::close);
        storageWatch.close();
        settingsWatch.close();
        newKeyWatch.close();
        membershipRecorder.close();
        trafficTimer.close();
        reportThread.close();
        control.close();
        loops.close();
        environment.close();
        peerBridge.close();
        storage.close();
    }
}
