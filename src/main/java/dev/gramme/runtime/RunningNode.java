package dev.gramme.runtime;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.paging.CursorSigner;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.FollowedChange;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.doctor.NodeFacts;
import dev.gramme.runtime.doctor.NodeProblem;
import dev.gramme.runtime.doctor.Rule;
import dev.gramme.runtime.follow.AutomaticEvictions;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.StorageStatus;
import dev.gramme.storage.directory.DataDirectoryException;
import io.quarkus.runtime.ImageMode;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of a node: it starts the {@link NodeParts}, reports their health, and drains them before they stop. It
 * also builds the beans that combine several parts.
 *
 * <p>A server has one instance. This class does not need CDI, so tests can run several real nodes in one JVM.
 */
final class RunningNode {

    final NodeParts parts;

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
            NodeParts parts = new NodeParts(settings, http, storage, certificates, vertx, metrics, loadMeters, onStop);
            RunningNode node = new RunningNode(parts);
            parts.start(node::facts, node::storageChanged);
            if (storage.status().full()) {
                node.storageChanged();
            }
            parts.registerMetrics(metrics);
            storage.watchFiles();
            return node;
        } catch (RuntimeException e) {
            storage.close();
            throw e instanceof DataDirectoryException || e instanceof UncheckedIOException
                    ? new StartRefusedException(String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private RunningNode(NodeParts parts) {
        this.parts = parts;
    }

    /** Begins the automatic ring changes, for evictions and for {@code --follow}; {@code audit} gets each change. */
    void startFollowing(Consumer<FollowedChange> audit) {
        parts.control.watchEvictions(
                () -> parts.observer.observeStorage(parts.storageWatch.space().freeBytes()),
                new AutomaticEvictions(parts.control, audit)::change);
        parts.following.ifPresent(
                loop -> loop.start(audit, parts.environment.stopOnFailureOf("reading the size of the cluster")));
    }

    /** Sends the readers of streams to other nodes, and begins to find out when this node {@link #mayStop}. */
    void askToStop() {
        parts.changes.stopReaders();
        parts.following.ifPresent(FollowLoop::terminate);
    }

    /** Always true, unless the node runs with {@code --follow} and the other nodes still need it. */
    boolean mayStop() {
        return parts.following.map(FollowLoop::mayStop).orElse(true);
    }

    boolean hasStuckLoop() {
        return parts.control.isStuck() || parts.loops.isAnyStuck();
    }

    void certificatesChanged() {
        parts.peerBridge.transport().certificatesChanged();
    }

    private synchronized void storageChanged() {
        StorageStatus disk = parts.storage.status();
        parts.storageWatch.statusChanged(disk);
        announce(disk);
        if (!disk.logFailure().isEmpty()) {
            parts.environment.stop("the disk failed: " + disk.logFailure(), null);
        }
    }

    /**
     * Tells the control plane whether this node takes requests and writes. The lock keeps the news in order: an older
     * report about the disk must not take back the news that the node is stopping.
     */
    private synchronized void announce(StorageStatus disk) {
        parts.control.selfChanged(!draining, disk.writable());
    }

    Buckets buckets() {
        return new LocalBuckets(parts.settings, parts.control, parts.tables, parts.environment);
    }

    AccessKeys accessKeys() {
        return new LocalAccessKeys(parts.control, parts.environment);
    }

    VectorClocks vectorClocks() {
        // Contexts may still be accepted under the derived key, with which anybody could sign a cursor.
        CursorSigner cursors = new CursorSigner(parts.clusterKeys.ofNodes().toArray(Bytes[]::new));
        return new ContextTokens(parts.clusterKeys.ofContexts().toArray(Bytes[]::new), cursors, buckets());
    }

    TransactionCoordinator transactions() {
        return parts.environment.transactions();
    }

    Backups backups() {
        return new LocalBackups(
                parts.settings.partitions(),
                parts.loops,
                parts.storage,
                parts.environment.transactions(),
                parts.backupAge,
                parts.control::view);
    }

    NodeId id() {
        return parts.settings.self();
    }

    boolean isFirstBoot() {
        return parts.persistedTopology == null;
    }

    SortedMap<NodeId, Long> hints() {
        return parts.storage.hints().counts();
    }

    private long deliverableHints() {
        return hints().entrySet().stream()
                .filter(owner -> parts.control.view().isWritable(owner.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    LocalNode.NodeState state() {
        boolean live = !hasStuckLoop();
        // The node counts as recovered once it knows whether clients need access keys.
        return new NodeHealth(
                        parts.environment.accessKeys() != null,
                        parts.storage.status(),
                        parts.antiEntropy.partitionsIncomplete(),
                        problems(),
                        live,
                        draining)
                .state();
    }

    List<String> problems() {
        return parts.problemSources.problems().stream().map(NodeProblem::text).toList();
    }

    Optional<String> clockProblem() {
        return parts.environment.clock().problem();
    }

    private NodeFacts facts() {
        List<NodeProblem> problems = parts.problemSources.forDoctor();
        parts.erasure.problem().map(Rule.ERASURE_LATE::problem).ifPresent(problems::add);
        return NodeFacts.read(
                parts.storage,
                parts.environment.now().wallMillis(),
                parts.loops.changesLagMillis(),
                parts.control.sites(),
                parts.antiEntropy.purges(),
                problems,
                parts.backupAge.last(),
                parts.backupAge.lastFailed(),
                isFirstBoot(),
                parts.vitals);
    }

    Optional<String> loneWarning() {
        return NodeHealth.ofLoneNode(parts.settings.initialMembership(), parts.persistedTopology);
    }

    /** Describes the started node in one line for the log. */
    String describe() {
        return NodeHealth.atStart(parts.settings, parts.membership, parts.persistedTopology, parts.storage.status());
    }

    /**
     * Announces that this node will restart. The other members route requests around it at once, but it still serves
     * those that it gets.
     */
    void beginDraining() {
        draining = true;
        parts.changes.stopReaders();
        announce(parts.storage.status());
    }

    /**
     * Waits for the outbox, for requests in flight and for hints that can be delivered, but not beyond
     * {@code deadlineNanos}. Then closes everything in order.
     */
    void drainAndClose(long deadlineNanos) {
        beginDraining();
        // The outbox comes first, and gets half of the time: this node may be the only one that can publish changes to
        // a stream, and that needs requests, which finishRequests refuses.
        long halfTimeNanos = deadlineNanos - (deadlineNanos - System.nanoTime()) / 2;
        new ShutdownHandoff(parts.storage.outboxStore()::count, halfTimeNanos).await();
        parts.loops.finishRequests(deadlineNanos);
        new ShutdownHandoff(this::deliverableHints, deadlineNanos).await();
        parts.close();
    }
}
