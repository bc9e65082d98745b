package dev.gramme.protocol.dataplane;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.hedge.RequestKind;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.dataplane.background.BackgroundAdmission;
import dev.gramme.protocol.dataplane.background.ForegroundLatency;
import dev.gramme.protocol.dataplane.reads.ParkedEvents;
import dev.gramme.protocol.drop.DroppedBuckets;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.index.PassProgress;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.transfer.IncomingTransfers;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that serves a share of this node's keys. Each data loop has one, with its own
 * {@code LoopPartitions}. The runtime, or the simulator, calls {@link #handle} with one event at a time and carries out
 * the effects that it returns, such as messages and log writes. The control plane sends it the bucket properties and
 * the view. Not thread-safe.
 *
 * <p>The work is done by the {@link PlaneComponents}: coordinator, replica, anti-entropy and so on. This class takes
 * each event through four steps:
 *
 * <ol>
 *   <li>It adopts the new view or bucket properties, if the event brings any.
 *   <li>It parks the event if its keys must be read from the disk first ({@link ParkedEvents}), and refuses it if this
 *       node is not in the ring ({@link RingAccess}) or has just been paused ({@link StaleRequestGuard}).
 *   <li>It dispatches the event to the component that it concerns.
 *   <li>It collects the effects, shows each write to the components that track writes, and schedules the next tick.
 * </ol>
 */
public final class DataPlane {
    /** The shortest time between two ticks, and so the precision of all deadlines. */
    public static final int TICK_MILLIS = 5;

    private static final long NONE = -1;

    private final NodeId self;
    private final int loop;
    /** The source of this loop's dots. Here its actors only seed the request ids. */
    private final DotSource dots;

    private final ReplicaStore store;
    private final IncompletePartitions incompletePartitions;
    private final PlaneComponents parts;
    private final NextTick nextTick = new NextTick();
    private final ForegroundLatency foreground;

    private ClusterState clusterState;
    /** The last epoch that was reported to the control plane as caught up. */
    private long lastCaughtUpEpoch = NONE;

    /** Created by the first event, because request ids are seeded with its time. */
    private @Nullable PlaneEffects effects;

    /** @param control throttles background work by the latency that clients see; shared by all planes of the node */
    public DataPlane(
            DataPlaneSettings settings,
            int loop,
            ClusterView view,
            ReplicaStore store,
            MerkleTrees merkleTrees,
            Hints hints,
            OutboxStore outboxStore,
            DotSource dots,
            IncompletePartitions incompletePartitions,
            BackgroundAdmission control) {
        this.self = settings.self();
        this.loop = loop;
        this.dots = dots;
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.foreground = new ForegroundLatency(control);
        this.parts = new PlaneComponents(
                settings,
                loop,
                view,
                store,
                merkleTrees,
                hints,
                outboxStore,
                dots,
                incompletePartitions,
                nextTick.watching(control),
                this::clusterState,
                this::effects);
        this.clusterState =
                new ClusterState(view, Catalogue.EMPTY, parts.fences, settings.retryWindow(), settings.knobs());
    }

    private ClusterState clusterState() {
        return clusterState;
    }

    private PlaneEffects effects() {
        return Objects.requireNonNull(effects, "tasks run only during an event");
    }

    /** Returns how long the oldest change of this loop has waited for its stream; 0 if none waits. */
    public long changesLagMillis(long wallMillis) {
        return parts.notices.lagMillis(wallMillis);
    }

    /** Whether the requests of this loop ask a node last, because others have overtaken it. */
    public boolean avoids(NodeId node, long nowNanos) {
        return parts.hedging.isSlow(node, nowNanos);
    }

    public PassProgress indexPasses() {
        return parts.indexes.passProgress();
    }

    /** Returns the number of partitions with a missed purge that waits for its witnesses, or for the disk. */
    public int missedPurges() {
        return parts.fences.missedPurges();
    }

    /**
     * Whether {@link #handle} may wait for the disk with this event. If not, a thread that must never block may call
     * it. A request that will only be parked needs no disk yet.
     */
    public boolean mayWaitForDisk(DataEvent event) {
        return parts.diskWaits.arePossible(unwrap(event), clusterState)
                && !parts.parked.holdsBackRequest(event, clusterState);
    }

    /** Describes what the requests in flight are waiting for. The cost is proportional to {@link #requestsInFlight}. */
    public KeyWaits waits() {
        KeyWaits waits = new KeyWaits(self, store, parts.parked, clusterState);
        describeWaits(waits);
        return waits;
    }

    /** Reports the wait of every unanswered request that has begun, and not only that of each key's oldest. */
    public void describeWaits(Wait.Observer observer) {
        parts.coordinator.describeWaits(observer);
    }

    /** Returns the parked event that {@code event} resumes; {@code event} itself if there is none. */
    public DataEvent unwrap(DataEvent event) {
        return parts.parked.unwrap(event);
    }

    /**
     * Requests in progress: unanswered ones, and answered ones that still wait for a replica. 0 some time after the
     * last request.
     */
    public int requestsInFlight() {
        return parts.coordinator.requestsInFlight() + parts.writerDelay.heldAnswers();
    }

    /** Returns how long the present load lets a healthy node take for such a request; 0 without load. */
    public long underLoadMillis(RequestKind kind, long nowNanos) {
        return parts.hedging.usual(kind).underLoadMillis(nowNanos);
    }

    /**
     * When the next {@link DataEvent.Tick} is due. Each event can change that. An early tick does no harm.
     */
    public long dueNanos(long nowNanos) {
        return nextTick.dueNanos(nowNanos);
    }

    /**
     * Handles one event. The caller carries out the effects in order before the next event.
     *
     * @param arrived if this is an {@link DataEvent.Resumed}, the parked event that it names is handled in its place
     */
    public List<DataEffect> handle(DataEvent arrived, Now now) {
        DataEvent event = unwrap(arrived);
        foreground.eventBegins(arrived, nextTick.dueNanos(now.nanos()), now.nanos());
        PlaneEffects out = eventBegins(event, now);
        EventContext context = new EventContext(clusterState, now, out);
        // The dispatch forgets a joined write that has ended, so this must be decided first.
        boolean isBundle = isBundle(event);
        boolean isReady = arrived instanceof DataEvent.Resumed resumed
                ? parts.parked.resume(resumed.id(), context)
                : parts.parked.admits(event, context, out);
        if (isReady) {
            dispatch(event, context, out);
        }
        // A peer's batch that has waited here begins in a later event. If it is refused, its records must go on to the
        // next coordinator together.
        return eventEnds(event, isBundle || parts.replica.hasBatchBegun(), context, out);
    }

    /**
     * Whether the event concerns a batch of records beneath one key: a message with several requests, or the end of
     * their joined write. Its replies are then sent together too; see {@link RecordBundles}.
     */
    private boolean isBundle(DataEvent event) {
        return (event instanceof DataEvent.Received received && received.message() instanceof Message.Requests)
                || (event instanceof DataEvent.Persisted persisted && parts.bundles.isJoined(persisted.writeId()));
    }

    private void dispatch(DataEvent event, EventContext context, PlaneEffects out) {
        if (!parts.ringAccess.admits(event, clusterState.view(), out)
                || !parts.staleRequestGuard.admits(event, out)
                || !DroppedBucketGuard.admits(event, clusterState, out)) {
            return;
        }
        switch (event) {
            case DataEvent.Put put -> {
                parts.writerDelay.putBegins(put.request(), put.command(), context);
                parts.coordinator.put(put.request(), put.command(), context);
            }
            case DataEvent.PutTogether batch -> {
                parts.replica.batchBegins(
                        batch.puts().stream().map(put -> put.command().key()).toList());
                parts.coordinator.together(() -> batch.puts().forEach(put -> dispatch(put, context, out)));
            }
            case DataEvent.Renew renew -> parts.coordinator.renew(renew.request(), renew.renewal(), context);
            case DataEvent.Get get -> parts.coordinator.get(get.request(), get.command(), context);
            case DataEvent.ListPage list -> {
                parts.writerDelay.listed(list.command(), context);
                parts.coordinator.list(list.request(), list.command(), context);
            }
            case DataEvent.AwaitIndexes await -> {
                parts.indexes.awaitUpdates(
                        context.nanosIn(await.timeoutMillis()),
                        areStored -> out.add(new DataEffect.Answer(await.request(), areStored)));
                parts.indexes.answerWaiters(parts.outbox.isScanning(), context.nanos());
            }
            case DataEvent.Explain explain ->
                parts.explainOperation.explain(explain.request(), explain.key(), context, out);
            case DataEvent.BackUp backUp ->
                parts.backupReader.asked(
                        backUp.asked(), context, reply -> out.add(new DataEffect.Answer(backUp.request(), reply)));
            case DataEvent.Snapshot asked ->
                out.add(new DataEffect.Answer(
                        asked.request(), parts.snapshot.step(asked.id(), asked.step(), asked.maxBytes(), context)));
            case DataEvent.Restore restore ->
                parts.restoreOperation.restore(
                        restore.keyStates(),
                        restore.options(),
                        context,
                        outcome -> out.add(new DataEffect.Answer(restore.request(), outcome)));
            case DataEvent.Received received ->
                parts.messages.received(received.from(), received.message(), context, out);
            case DataEvent.Undeliverable lost -> parts.messages.undeliverable(lost.to(), lost.message(), context);
            case DataEvent.Persisted persisted -> persisted(persisted.writeId(), context);
            case DataEvent.ReadEnded ended -> ended.read().ended(context, out);
            case DataEvent.Loaded loaded -> loaded.then().accept(context);
            case DataEvent.Resumed resumed -> throw new IllegalStateException("no event is parked for " + resumed);
            case DataEvent.ViewChanged changed -> viewChanged(context);
            case DataEvent.BucketsChanged changed -> clusterChanged();
            case DataEvent.RepairNow repair -> {
                parts.exchanges.initiator().compareNow(repair.bucket(), context);
                parts.indexes.repair(repair.bucket());
            }
            case DataEvent.Erase erase ->
                out.add(new DataEffect.Answer(erase.request(), parts.erasure.workOn(erase.task(), context)));
            case DataEvent.UnsyncedCrash crash -> parts.indexCheckTrigger.updatesMayBeLost();
            case DataEvent.Tick tick -> nextTick.tick(parts.tasks, context);
        }
    }

    private PlaneEffects eventBegins(DataEvent event, Now now) {
        PlaneEffects out = effects;
        if (out == null) {
            RequestIds ids = new RequestIds(loop, dots.actor(), dots.hintActor(), now);
            out = new PlaneEffects(loop, ids, parts.writeWaiters, parts.reads);
            effects = out;
        }
        parts.staleRequestGuard.beginEvent(now.nanos(), clusterState.retryWindow());
        parts.replica.eventBegins();
        clusterState = after(event, clusterState);
        parts.notices.eventBegins(bringsPartition(event));
        return out;
    }

    /**
     * Whether the event has a page of a partition that this node gains or rebuilds. Such states are not new writes, so
     * they cause no notices for a stream of keys.
     *
     * <p>Two kinds of page do cause notices. A transfer to an owner that stays brings only writes that it has missed.
     * And a further source brings only writes that the first source has missed. If a majority of the owners is leaving,
     * the stream may have read the key from owners that lack such a write, and needs another notice.
     */
    private boolean bringsPartition(DataEvent event) {
        if (!(event instanceof DataEvent.Received(NodeId from, Message.StatesPage page))
                || page.entries().isEmpty()) {
            return false;
        }
        int partition = clusterState.partitionOf(page.entries().getFirst().key());
        IncomingTransfers transfers = parts.partitionHandoffs.incomingTransfers();
        Topology topology = clusterState.view().topology();
        if (transfers.isAtFurtherSource(partition) && topology.losesMostOwners(partition)) {
            return false;
        }
        return incompletePartitions.isIncomplete(partition)
                || (transfers.awaits(page.id()) && topology.gains(self, partition));
    }

    private List<DataEffect> eventEnds(DataEvent event, boolean isBundle, EventContext context, PlaneEffects out) {
        parts.purge.eventEnded(context);
        reportCaughtUp(out);
        List<DataEffect> unbundled = out.take();
        foreground.eventEnds(unbundled, context.nanos());
        List<DataEffect> done = parts.bundles.bundle(parts.writerDelay.apply(unbundled, context.nanos()), isBundle);
        for (int i = 0; i < done.size(); i++) {
            if (done.get(i) instanceof DataEffect.Persist write) {
                done.set(i, beforeWrite(write, context));
            }
        }
        parts.outbox.eventEnded();
        nextTick.eventEnded(event, parts.tasks, context.nanos());
        return done;
    }

    /**
     * Shows a write to the components that track writes, and returns it with the outbox entries that it causes. These
     * go into the same log entry, so that a crash keeps both or neither.
     */
    private DataEffect.Persist beforeWrite(DataEffect.Persist write, EventContext context) {
        List<Mutation> logEntry = DroppedBuckets.without(write.mutations(), clusterState.buckets());
        parts.loads.written(logEntry);
        parts.sortedViews.written(logEntry, context.now().wallMillis());
        parts.snapshot.beforeWrite(logEntry);
        // Stubs and forgotten remains change nothing that indexes or streams see, so they need no outbox entry.
        if (parts.expiredValues.storesStubs(write.writeId()) || parts.erasure.forgets(write.writeId())) {
            return new DataEffect.Persist(write.writeId(), logEntry);
        }
        return new DataEffect.Persist(write.writeId(), parts.outbox.extend(write.writeId(), logEntry, context));
    }

    private static ClusterState after(DataEvent event, ClusterState before) {
        return switch (event) {
            case DataEvent.ViewChanged changed -> before.withView(changed.view());
            case DataEvent.BucketsChanged changed -> before.withBuckets(changed.buckets());
            default -> before;
        };
    }

    /**
     * Tells the control plane, once for each topology, that all requests begun under an older one have been answered. A
     * ring transition waits for this report from every loop.
     *
     * <p>The report also waits until this loop has learned which tombstones were purged, because until then it refuses
     * writes as a new owner.
     */
    private void reportCaughtUp(PlaneEffects out) {
        long epoch = clusterState.view().topology().epoch();
        if (lastCaughtUpEpoch != epoch && parts.coordinator.isCaughtUp() && parts.purge.knowsFences()) {
            lastCaughtUpEpoch = epoch;
            out.add(new DataEffect.CaughtUp(epoch));
        }
    }

    private void clusterChanged() {
        parts.indexes.clusterChanged();
        parts.notices.clusterChanged();
    }

    private void viewChanged(EventContext context) {
        parts.coordinator.viewChanged(context);
        parts.partitionHandoffs.topologyChanged(context.cluster().view().topology());
        parts.indexCheckTrigger.topologyChanged(context.cluster().view().topology());
        parts.purge.viewChanged(context);
        parts.indexes.viewChanged();
        clusterChanged();
    }

    /** Tells those who wait for a write that it is durable. A joined write ends each of its parts. */
    private void persisted(WriteId writeId, EventContext context) {
        if (parts.bundles.isJoined(writeId)) {
            parts.bundles.ended(writeId).forEach(part -> persisted(part, context));
            return;
        }
        parts.replica.stateView().persisted(writeId);
        parts.writeWaiters.persisted(writeId, context);
    }
}
