package dev.gramme.runtime;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.controlplane.follow.FollowTimings;
import dev.gramme.protocol.controlplane.follow.ProcessStage;
import dev.gramme.protocol.controlplane.follow.StopWait;
import dev.gramme.runtime.beans.Doctor;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.TokenKeys;
import dev.gramme.runtime.doctor.LastFindings;
import dev.gramme.runtime.doctor.LocalDetails;
import dev.gramme.runtime.doctor.LocalUpkeep;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.history.HistoryRecorder;
import dev.gramme.runtime.log.RecentLog;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.runtime.vitals.Absence;
import dev.gramme.runtime.vitals.Isolation;
import dev.gramme.runtime.vitals.SystemLanguage;
import dev.gramme.storage.directory.ClonedDirectory;
import dev.gramme.storage.directory.DataDirectoryException;
import dev.gramme.storage.migration.OldMetadata;
import dev.gramme.transport.HostAndPort;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The node of this process, from its start to its stop. {@link Server} starts it, and it stops with the application.
 * {@link NodeBeans} offers its parts.
 *
 * <p>This class ties the node to the life cycle of Quarkus; the node itself is a {@link RunningNode}. Until that has
 * started, health checks get answers and most other calls fail with {@link NotReadyException}. After SIGTERM the node
 * <em>drains</em>: it finishes or hands over its work, and then stops. With {@code --follow} (automatic scaling), it
 * first waits until the other nodes can spare it.
 */
@ApplicationScoped
public class GrammeNode implements LocalNode {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final long READY_POLL_NANOS = 5_000_000;

    private final NodeConfig config;
    private final Vertx vertx;
    private final NodeMetrics metrics;
    private final LoadMeters loadMeters;
    private final LastFindings lastFindings;
    private final NodeCertificates certificates;
    private final RecentLog recentLog = new RecentLog();

    private final Event<FollowedChange> followedChanges;
    private final Instance<Doctor> doctor;
    private final Instance<TokenKeys> tokenKeys;
    private volatile @Nullable HistoryRecorder history;
    private volatile boolean isStarting;
    /** Set before {@link #runningNode}. */
    private volatile long startedNanos;

    private volatile @Nullable RunningNode runningNode;
    private volatile boolean draining;
    private long drainDeadlineNanos;
    private volatile String stopReason = "";

    public GrammeNode(
            NodeConfig config,
            Vertx vertx,
            NodeMetrics metrics,
            LoadMeters loadMeters,
            NodeCertificates certificates,
            Event<FollowedChange> followedChanges,
            Instance<Doctor> doctor,
            Instance<TokenKeys> tokenKeys,
            LastFindings lastFindings) {
        this.lastFindings = lastFindings;
        this.doctor = doctor;
        this.tokenKeys = tokenKeys;
        this.followedChanges = followedChanges;
        this.config = config;
        this.vertx = vertx;
        this.metrics = metrics;
        this.loadMeters = loadMeters;
        this.certificates = certificates;
    }

    /** @throws StartRefusedException if the node can't start; the message says why, and what to do */
    void start() {
        isStarting = true;
        try {
            startParts();
        } finally {
            isStarting = false;
        }
    }

    private void startParts() {
        long beganNanos = System.nanoTime();
        recentLog.install();
        String http = httpAddress();
        ServerSettings settings = ServerSettings.of(config, http);
        config.get(Settings.CLONE_OF).ifPresent(original -> adoptClone(settings, original));
        RunningNode started =
                RunningNode.start(settings, http, certificates, vertx, metrics, loadMeters, this::stopBecause);
        started.parts.reports.provide(
                LocalDetails.TOPIC,
                () -> LocalDetails.of(
                        started.id(), config, metrics.registry(), recentLog, started.parts.vitals.latest()));
        started.parts.problemSources.include(tokenKeys.get());
        certificates.watch(vertx, metrics, settings.http(), started::certificatesChanged);
        started.parts.tables.startUpkeep();
        started.startFollowing(followedChanges::fire);
        onStarted(started);
        startOverview(started);
        LOG.infof(
                "node %s is up: %s (%d ms)",
                started.id(), started.describe(), (System.nanoTime() - beganNanos) / 1_000_000);
        started.loneWarning().ifPresent(LOG::warn);
        SystemLanguage.warning(settings.storage().directory()).ifPresent(LOG::warn);
    }

    private void startOverview(RunningNode started) {
        NodeParts parts = started.parts;
        parts.reports.provide(LocalDetails.SETTINGS, () -> LocalDetails.settingsOf(started.id(), config));
        parts.reports.provide(
                LocalUpkeep.TOPIC, () -> LocalUpkeep.of(started.id(), parts.backupAge.last(), certificates.expiries()));
        lastFindings.share();
        HistoryRecorder recorder = new HistoryRecorder(
                this,
                parts.control,
                started.accessKeys(),
                loadMeters,
                parts.reports,
                () -> doctor.get().examine(),
                parts.vitals::latest);
        recorder.start();
        history = recorder;
    }

    private static void adoptClone(ServerSettings settings, String original) {
        try {
            if (ClonedDirectory.adopt(settings.storage(), original, OldMetadata::convert)) {
                LOG.infof(
                        "the data directory, a copy from cluster %s, now belongs to %s", original, settings.cluster());
            }
        } catch (DataDirectoryException e) {
            throw new StartRefusedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Waits until the started node takes requests. Returns false if it stops before that. */
    boolean awaitReady() {
        while (stage() == ProcessStage.STARTING) {
            LockSupport.parkNanos(READY_POLL_NANOS);
        }
        return stage() == ProcessStage.READY;
    }

    private ProcessStage stage() {
        return ProcessStage.of(
                draining || !stopReason.isEmpty(),
                state().recovered(),
                running().parts.control.cluster().ring().topology());
    }

    @Override
    public boolean usesTls() {
        return !certificates.forClients().isEmpty();
    }

    String url() {
        return (usesTls() ? "https://" : "http://") + httpAddress();
    }

    /**
     * Makes the started node available. If the process was asked to stop during the start, the node starts draining
     * now.
     */
    private synchronized void onStarted(RunningNode started) {
        startedNanos = System.nanoTime();
        runningNode = started;
        if (draining) {
            started.beginDraining();
        }
    }

    /** The address that Quarkus listens at. It already listens, so the port is known even if the system chose it. */
    private String httpAddress() {
        Config quarkus = ConfigProvider.getConfig();
        return new HostAndPort(
                        quarkus.getValue("quarkus.http.host", String.class),
                        quarkus.getValue(
                                certificates.forClients().isEmpty() ? "quarkus.http.port" : "quarkus.http.ssl-port",
                                Integer.class))
                .toString();
    }

    /**
     * The first phase after SIGTERM. The readiness check fails, answers close their connection, and the other members
     * learn of the restart. The node still serves requests.
     */
    void drain(@Observes ShutdownDelayInitiatedEvent event) {
        if (config.get(Settings.FOLLOW).isPresent()) {
            awaitTurnToStop();
        }
        beginDraining();
    }

    /**
     * Holds up the shutdown while the other nodes need this one, which may take hours. Quarkus has stopped nothing yet,
     * and none of its time limits is running.
     */
    private void awaitTurnToStop() {
        while (isStarting) {
            LockSupport.parkNanos(StopWait.POLL_NANOS);
        }
        RunningNode running = runningNode;
        if (running != null) {
            running.askToStop();
            StopWait wait = new StopWait(FollowTimings.DEFAULT.timeout());
            while (!wait.poll(!stopReason.isEmpty(), running.mayStop(), running.hasStuckLoop())) {
                LockSupport.parkNanos(StopWait.POLL_NANOS);
            }
        }
    }

    /** The second phase after SIGTERM. Clients' requests have ended by now, or used up their time. */
    void stop(@Observes ShutdownEvent event) {
        if (history instanceof HistoryRecorder recorder) {
            recorder.close();
        }
        beginDraining();
        RunningNode running = runningNode;
        if (running != null) {
            running.drainAndClose(drainDeadlineNanos);
        }
        recentLog.close();
    }

    private synchronized void beginDraining() {
        if (!draining) {
            drainDeadlineNanos =
                    System.nanoTime() + config.get(Settings.DRAIN_TIMEOUT).toNanos();
            draining = true;
            RunningNode running = runningNode;
            if (running != null) {
                running.beginDraining();
            }
        }
    }

    /** The reason why the node stopped itself; empty if it did not. */
    String stopReason() {
        return stopReason;
    }

    private void stopBecause(String reason, @Nullable Throwable cause) {
        if (stopReason.isEmpty()) {
            stopReason = reason;
            LOG.errorf(cause, "the node is stopping because of an error: %s", reason);
            Quarkus.asyncExit(Server.REFUSED);
        }
    }

    /** @throws NotReadyException if the node has not started yet */
    RunningNode running() {
        RunningNode running = runningNode;
        if (running == null) {
            throw new NotReadyException("the node is starting and replaying its log");
        }
        return running;
    }

    @Override
    public NodeId id() {
        return running().id();
    }

    @Override
    public String clusterName() {
        return config.get(Settings.CLUSTER);
    }

    @Override
    public NodeState state() {
        RunningNode running = runningNode;
        if (running == null) {
            return new NodeState(false, true, draining, false, "the node is starting and replaying its log");
        }
        return running.state();
    }

    @Override
    public long uptimeNanos() {
        return runningNode == null ? 0 : System.nanoTime() - startedNanos;
    }

    @Override
    public Optional<String> rollback() {
        return running().parts.environment.epochs().rollback();
    }

    @Override
    public Optional<Rejection> readyObstacle() {
        return running().parts.following.flatMap(FollowLoop::readyObstacle);
    }

    @Override
    public Optional<String> isolation() {
        return running().parts.vitals.isolation().map(Isolation::text);
    }

    @Override
    public Optional<String> whyAway(NodeId member) {
        return running()
                .parts
                .absences
                .latest()
                .getOrDefault(member.name(), Absence.SILENT)
                .reason();
    }

    @Override
    public boolean isFirstBoot() {
        return running().isFirstBoot();
    }

    @Override
    public Optional<String> clockProblem() {
        return running().clockProblem();
    }

    @Override
    public List<String> problems() {
        return running().problems();
    }

    @Override
    public SortedMap<NodeId, Long> hints() {
        return running().hints();
    }

    @Override
    public List<String> unavailableFiles() {
        return running().parts.storage.status().unavailableFiles();
    }

    @Override
    public long changesLagMillis() {
        return running().parts.loops.changesLagMillis();
    }

    @Override
    public long pendingUpdates() {
        return running().parts.storage.outboxStore().count();
    }
}
