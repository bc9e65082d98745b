package dev.gramme.runtime.loops;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.controlplane.admin.ClaimRequest;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.protocol.controlplane.follow.FollowDecision;
import dev.gramme.protocol.controlplane.identity.HeldMessages;
import dev.gramme.protocol.controlplane.identity.RejectedPeers;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.beans.NodeClock;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.metrics.NodeMetrics;
import io.smallrye.mutiny.Uni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Runs the {@link ControlPlane} on a {@link SerialLoop}. It feeds the plane gossip, timer ticks and operators' commands
 * as events, and carries out the effects that it returns. It is also the {@link RingAdmin} bean.
 *
 * <p>Other threads never touch the plane, but read a snapshot of the cluster. The loop makes a new one after each
 * operator's command, several times a second while members change, and less often otherwise.
 */
public final class ControlLoop implements RingAdmin, AutoCloseable {
    private static final int MAX_QUEUED_TASKS = 4_096;

    /**
     * The total size of the messages that may wait. Further ones are dropped, which is safe because gossip compares
     * digests and sends again what is missing.
     */
    private static final int MAX_QUEUED_BYTES = 8 << 20;
    /** The least time between two snapshots while the members change. */
    private static final long SNAPSHOT_NANOS = 75_000_000L;
    /** The least time between two snapshots while only the times since the members were last heard change. */
    private static final long IDLE_SNAPSHOT_NANOS = 1_000_000_000L;
    /** The least time between two snapshots on a node that knows no other, so that it sleeps while it is idle. */
    private static final long LONE_SNAPSHOT_NANOS = 5_000_000_000L;

    private static final long STORED_BYTES_INTERVAL_NANOS = 1_000_000_000L;
    private static final String OVERLOADED = "the node has too many changes to make at once: try again";

    private final ControlPlane plane;
    private final LoopEnvironment environment;
    private final SerialLoop loop;
    private final ClaimWorker claims;
    private final HeldMessages held = new HeldMessages();

    /** By request, what receives the answer. */
    private final Map<Long, Consumer<?>> waiting = new HashMap<>();

    private final LongAdder sent = new LongAdder();
    private final LongAdder contacts = new LongAdder();
    private final LongAdder received = new LongAdder();
    private volatile ClusterSnapshot snapshot;
    private volatile Consumer<FollowDecision> onFollowed = decision -> {};
    private Runnable everySecond = () -> {};
    private Consumer<ClusterCommand> onEviction = command -> {};
    private Set<NodeId> loggedRejectedPeers = Set.of();
    private Set<String> loggedRefusals = Set.of();
    private long nextRequest = 1;
    private long reportedFsyncs;
    private long snapshotNanos = System.nanoTime();
    /** The value of {@code plane.changes()} when the snapshot was made; -1 to make the next one soon. */
    private long snapshotChanges = -1;

    private long storedBytesNanos = snapshotNanos - STORED_BYTES_INTERVAL_NANOS;
    /** The size of this node's data that the plane knows; -1 before the first report. */
    private long reportedBytes = -1;

    public ControlLoop(ControlPlane plane, LoopEnvironment environment) {
        this.plane = plane;
        this.environment = environment;
        environment.publishTime(plane.time());
        this.snapshot = plane.snapshot(NodeClock.machine());
        this.loop = new SerialLoop(
                "gramme-control",
                MAX_QUEUED_TASKS,
                new Ticks(),
                environment::runOnEventLoop,
                e -> environment.stop("the control loop failed: " + e, e));
        this.claims = new ClaimWorker(e -> environment.stop("computing a new ring failed: " + e, e));
        // Before any message, because an empty node gives up its cluster more readily.
        loop.execute(this::reportStoredBytes);
    }

    public void start() {
        loop.start();
    }

    /** Takes an event about a message from or to another node. It may be lost without harm. */
    void offer(ControlEvent event, Message message) {
        if (event instanceof ControlEvent.Received) {
            received.increment();
        }
        loop.offer(() -> handle(event), MessageCodec.sizeHint(message), MAX_QUEUED_BYTES);
    }

    /** Delivers a message if its sender is admitted soon. */
    void hold(NodeId from, Message message, Runnable delivery) {
        long arrivedNanos = System.nanoTime();
        Runnable task = () -> {
            if (HeldMessages.passes(from, message, view())) {
                delivery.run();
            } else {
                held.hold(from, message, arrivedNanos, delivery);
            }
        };
        loop.offer(task, MessageCodec.sizeHint(message), MAX_QUEUED_BYTES / 2);
    }

    /** Takes an event that must not be lost. */
    public void execute(ControlEvent event) {
        loop.execute(() -> handle(event));
    }

    /**
     * Hands over an event that an {@link ControlEffect.BucketSet} answers, and calls back when its result is on the
     * disk.
     *
     * @param event makes the event from the number of the request
     */
    public void changeBuckets(LongFunction<ControlEvent> event, Consumer<ControlEffect.BucketSet> done) {
        if (!loop.hasRoom()) {
            throw new NotReadyException(OVERLOADED);
        }
        loop.execute(() -> ask(event, afterWrites(done)));
    }

    @Override
    public Uni<ClusterCommandOutcome> administer(ClusterCommand command) {
        return LoopRequest.ask(done -> {
            if (command instanceof ClusterCommand.Plan) {
                administer(new ClusterCommand.Survey(), surveyed -> administer(command, done));
            } else {
                administer(command, done);
            }
        });
    }

    /**
     * Carries out an operator's command. If the command needs a new ring, another thread computes it first: the other
     * members would take a long silence of this loop for a failure.
     */
    public void administer(ClusterCommand command, Consumer<ClusterCommandOutcome> done) {
        if (!loop.hasRoom()) {
            done.accept(ClusterCommandOutcome.refused(OVERLOADED));
            return;
        }
        loop.execute(() -> {
            // A claim assigns the partitions to the members of a new ring. It is null if the command needs none.
            ClaimRequest claim = plane.claimRequest(command, NodeClock.machine());
            if (claim == null) {
                ask(request -> new ControlEvent.Administer(request, command), done);
            } else if (!claims.compute(claim, ring -> claimed(claim, ring, command, done))) {
                done.accept(ClusterCommandOutcome.refused(OVERLOADED));
            }
        });
    }

    public void changeAccessKeys(AccessKeyChange change, Consumer<ClusterCommandOutcome> done) {
        if (!loop.hasRoom()) {
            done.accept(ClusterCommandOutcome.refused(OVERLOADED));
            return;
        }
        loop.execute(() -> ask(request -> new ControlEvent.ChangeAccessKeys(request, change), afterWrites(done)));
    }

    /**
     * Compares the access keys with those of the other members, and takes up what this node has missed.
     *
     * @param toAll whether to wait for all members that are up, not only for a majority
     */
    public void compareAccessKeys(boolean toAll, Consumer<KeyComparison> done) {
        if (!loop.hasRoom()) {
            done.accept(new KeyComparison(
                    /* isMajority= */ false, List.copyOf(view().topology().members())));
            return;
        }
        loop.execute(() -> ask(request -> new ControlEvent.CompareAccessKeys(request, toAll), done));
    }

    /** Gives the plane the ring that the other thread has computed, and then the command, which finds it cached. */
    private void claimed(ClaimRequest claim, Ring ring, ClusterCommand command, Consumer<ClusterCommandOutcome> done) {
        loop.execute(() -> {
            plane.cacheClaim(claim, ring);
            ask(request -> new ControlEvent.Administer(request, command), done);
        });
    }

    /** @param done receives the answer of the kind that the event has */
    private void ask(LongFunction<ControlEvent> event, Consumer<?> done) {
        long request = nextRequest++;
        waiting.put(request, done);
        handle(event.apply(request));
    }

    /** Delays the answer until the changes published so far are written. It then comes on the writer's thread. */
    private <T> Consumer<T> afterWrites(Consumer<T> done) {
        return answer -> environment.afterWrites(() -> done.accept(answer));
    }

    /**
     * Registers the receiver of the plane's decisions about automatic scaling ({@code --follow}). It runs on this loop.
     */
    public void onFollowed(Consumer<FollowDecision> listener) {
        onFollowed = listener;
    }

    /** Lets the plane decide about evictions from now on. Both functions run on this loop. */
    public void watchEvictions(Supplier<ControlEvent.StorageObserved> storage, Consumer<ClusterCommand> change) {
        loop.execute(() -> {
            everySecond = () -> handle(storage.get());
            onEviction = change;
        });
    }

    public void selfChanged(boolean ready, boolean writable) {
        execute(new ControlEvent.SelfChanged(ready, writable));
    }

    @Override
    public ClusterView view() {
        return environment.view();
    }

    @Override
    public ClusterSnapshot cluster() {
        return snapshot;
    }

    @Override
    public List<SiteStatus> sites() {
        return environment.sites();
    }

    public void register(NodeMetrics metrics) {
        metrics.counter("gramme.gossip.sent", "Messages about members and the ring sent to other members", sent::sum);
        metrics.counter(
                "gramme.gossip.contacts",
                "Messages sent to addresses, such as seeds, whose node was not known yet",
                contacts::sum);
        metrics.counter(
                "gramme.gossip.received",
                "Messages about members and the ring received from other nodes",
                received::sum);
    }

    public boolean isStuck() {
        return loop.isStuck();
    }

    /** Runs {@code probe} after the tasks that wait now. */
    public void probe(Runnable probe) {
        loop.execute(probe::run);
    }

    private final class Ticks implements SerialLoop.Ticks {
        @Override
        public long dueNanos(long nowNanos) {
            return plane.dueNanos(nowNanos);
        }

        @Override
        public void tick() {
            handle(new ControlEvent.Tick());
            reportFsyncs();
            long nowNanos = System.nanoTime();
            if (nowNanos - storedBytesNanos >= STORED_BYTES_INTERVAL_NANOS) {
                storedBytesNanos = nowNanos;
                reportStoredBytes();
                everySecond.run();
            }
            if (nowNanos - snapshotNanos >= snapshotIntervalNanos()) {
                snapshotNanos = nowNanos;
                snapshotChanges = plane.changes();
                snapshot = plane.snapshot(NodeClock.machine());
                logRejectedPeers(snapshot.rejectedPeers());
                logRefusals(snapshot.refusals());
                environment.publishSnapshot(snapshot, nowNanos);
            }
        }
    }

    private void logRejectedPeers(RejectedPeers rejectedPeers) {
        if (!loggedRejectedPeers.containsAll(rejectedPeers.reasons().keySet())) {
            rejectedPeers.problem().ifPresent(Logger.getLogger("gramme")::error);
        }
        loggedRejectedPeers = rejectedPeers.reasons().keySet();
    }

    /** A refused node tries again all the time, so a refusal is logged only when it begins. */
    private void logRefusals(SortedMap<String, String> refusals) {
        refusals.forEach((node, text) -> {
            if (!loggedRefusals.contains(node)) {
                Logger.getLogger("gramme").warn(text);
            }
        });
        loggedRefusals = refusals.keySet();
    }

    private long snapshotIntervalNanos() {
        if (plane.changes() != snapshotChanges) {
            return SNAPSHOT_NANOS;
        }
        return snapshot.members().size() > 1 ? IDLE_SNAPSHOT_NANOS : LONE_SNAPSHOT_NANOS;
    }

    private void reportFsyncs() {
        long fsyncs = environment.logFsyncs();
        if (fsyncs != reportedFsyncs) {
            reportedFsyncs = fsyncs;
            handle(new ControlEvent.LogAdvanced());
        }
    }

    private void reportStoredBytes() {
        long bytes = environment.storedBytes();
        if (bytes != reportedBytes) {
            reportedBytes = bytes;
            handle(new ControlEvent.StoredBytesChanged(bytes));
        }
    }

    private void handle(ControlEvent event) {
        // These events can make an empty node give up its ring, so a size from the last second will not do.
        if (event instanceof ControlEvent.Administer
                || (event instanceof ControlEvent.Received arrived && arrived.message() instanceof Message.Sync)) {
            reportStoredBytes();
        }
        List<ControlEffect> effects = plane.handle(event, NodeClock.machine());
        environment.publishTime(plane.time());
        for (ControlEffect effect : effects) {
            carryOut(effect);
        }
    }

    private void carryOut(ControlEffect effect) {
        switch (effect) {
            case ControlEffect.Send send -> {
                sent.increment();
                environment.bridge().transport().send(send.to(), send.message());
            }
            case ControlEffect.Contact contact -> {
                contacts.increment();
                environment.bridge().contact(contact.address(), contact.message());
            }
            case ControlEffect.PublishPeers peers -> environment.bridge().setPeers(peers);
            case ControlEffect.PublishView view -> {
                snapshotChanges = -1;
                environment.bridge().transport().setClusterVersion(view.view().version());
                environment.publishView(view.view());
                held.release(view.view(), System.nanoTime());
                // The regular snapshots would miss a member that is suspected only briefly.
                environment.updateMembers(plane.snapshot(NodeClock.machine()));
            }
            case ControlEffect.PublishBuckets buckets -> environment.publishBuckets(buckets);
            case ControlEffect.PublishAccessKeys keys -> environment.publishAccessKeys(keys.accessKeys());
            case ControlEffect.PersistTopology keep -> environment.persistTopology(keep);
            case ControlEffect.SaveEpochs write -> environment.saveEpochs(write);
            case ControlEffect.SaveAttempt write -> environment.saveAttempt(write);
            case ControlEffect.SettleActor settle -> environment.settleActor(settle.actorReuse());
            case ControlEffect.BucketSet set -> answer(set.request(), set);
            case ControlEffect.Administered administered -> {
                // An operator who now asks for the status must see the result of the command.
                snapshot = plane.snapshot(NodeClock.machine());
                answer(administered.request(), administered.answer());
            }
            case ControlEffect.AccessKeysCompared compared -> answer(compared.request(), compared.result());
            case ControlEffect.Followed followed -> onFollowed.accept(followed.decision());
            case ControlEffect.ChangeRing change -> onEviction.accept(change.command());
            case ControlEffect.Stop stop -> environment.stop(stop.reason(), null);
            case ControlEffect.Observed observed -> environment.observed(observed.metricEvent(), observed.amount());
        }
    }

    private void answer(long request, Object answer) {
        @SuppressWarnings("unchecked")
        Consumer<Object> done = (Consumer<Object>) waiting.remove(request);
        if (done != null) {
            done.accept(answer);
        }
    }

    @Override
    public void close() {
        claims.close();
        loop.close();
    }
}
