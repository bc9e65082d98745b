package dev.gramme.protocol.node;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.bulk.BulkCopies;
import dev.gramme.protocol.changes.Expiries;
import dev.gramme.protocol.changes.Flushes;
import dev.gramme.protocol.changes.Notices;
import dev.gramme.protocol.coordinator.CoordinatorLimits;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.BackgroundBudgets;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.IncompletePartitions;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.index.IndexUpkeep;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.node.admin.BackupReader;
import dev.gramme.protocol.node.admin.ExplainOperation;
import dev.gramme.protocol.node.admin.RestoreOperation;
import dev.gramme.protocol.node.background.BackgroundAdmission;
import dev.gramme.protocol.node.background.ForegroundLatency;
import dev.gramme.protocol.node.reads.KeyLoads;
import dev.gramme.protocol.node.reads.ParkedEvents;
import dev.gramme.protocol.node.reads.PlaneReads;
import dev.gramme.protocol.outbox.Outbox;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.PeerRequestHandler;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.snapshot.LoopSnapshot;
import dev.gramme.protocol.strong.Acceptor;
import dev.gramme.protocol.strong.LocalProposer;
import dev.gramme.protocol.tombstone.PartitionFences;
import dev.gramme.protocol.tombstone.TombstonePurge;
import dev.gramme.protocol.transaction.Sweep;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Does everything about single keys for the partitions of one serial loop: those with {@code partition % loops ==
 * loop}. Passes each event to the components that it concerns. Not thread-safe.
 */
public final class DataPlane {
    /** Time between two ticks while a request waits, and so the precision of all deadlines. */
    public static final int TICK_MILLIS = 5;

    private static final long NONE = -1;

    private final DataPlaneSettings settings;
    private final int loop;
    private final DotSource dots;
    private final ReplicaStore store;
    private final Replica replica;
    private final Coordinator coordinator;
    private final PartitionHandoffs partitionHandoffs;
    private final BulkCopies bulkCopies;
    private final Exchanges exchanges;
    private final TombstonePurge purge;
    private final IndexUpkeep indexes;
    private final Expiries expiries;
    private final Notices notices;
    private final IncompletePartitions incompletePartitions;
    private final Sweep sweep;
    private final LoopSnapshot snapshot;
    private final Outbox outbox;
    private final ExplainOperation explainOperation;
    private final BackupReader backupReader;
    private final RestoreOperation restoreOperation;
    private final StaleRequestGuard staleRequestGuard = new StaleRequestGuard();
    private final NextTick nextTick = new NextTick();
    private final ForegroundLatency foreground;
    private final RingAccess ringAccess;
    private final DataMessageHandler messages;
    private final WriteWaiters writeWaiters = new WriteWaiters();
    private final DiskWaits diskWaits;
    private final KeyLoads loads;
    private final ParkedEvents parked;
    private final DiskReads reads;
    private final RecordBundles bundles = new RecordBundles();
    private final PendingRequests requests = new PendingRequests();
    private final Tasks tasks;
    private ClusterState clusterState;
    /** The last epoch that was reported to the control plane as caught up. */
    private long lastCaughtUpEpoch = NONE;

    private @Nullable PlaneEffects effects;

    /** @param control shared by all planes of the node */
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
        this.settings = settings;
        this.loop = loop;
        this.dots = dots;
        this.store = store;
        this.incompletePartitions = incompletePartitions;
        this.loads = new KeyLoads(settings, loop, store);
        this.parked = new ParkedEvents(loads, staleRequestGuard, settings.loops());
        this.reads = new PlaneReads(store, incompletePartitions, parked, this::effects);
        this.expiries = new Expiries(settings.self());
        this.notices = new Notices(
                expiries,
                new Flushes(settings.self(), loop, settings.loops(), outboxStore, incompletePartitions::isIncomplete),
                outboxStore,
                requests);
        this.foreground = new ForegroundLatency(control);
        this.replica = new Replica(settings.self(), store, hints, dots, incompletePartitions);
        BackgroundBudgets budgets = nextTick.watching(control);
        CoordinatorLimits coordinatorLimits = new CoordinatorLimits(
                settings.self(),
                settings.maxRequestsPerLoop(),
                settings.maxInFlightPerPeer(),
                settings.hedgeCapMillis(),
                settings.replicaTimeoutMillis());
        Acceptor acceptor = new Acceptor(settings.self(), replica.stateView(), incompletePartitions, dots);
        this.coordinator = new Coordinator(
                coordinatorLimits,
                replica,
                new LocalProposer(acceptor, loop, settings.loops()),
                view.topology().epoch());
        int partitions = view.topology().settled().partitions();
        QuarantinePlanner quarantine =
                new QuarantinePlanner(replica, store, hints, settings.purges().keptBytes());
        LocalPurgeStore purgeStore = new LocalPurgeStore(
                replica, store, hints, dots, coordinator, incompletePartitions, this::isKeptForHistory, quarantine);
        PartitionFences fences = new PartitionFences(settings.self(), view.topology(), purgeStore);
        this.clusterState = new ClusterState(view, Catalogue.EMPTY, fences);
        this.purge = new TombstonePurge(
                settings.self(),
                loop,
                settings.loops(),
                settings.purges(),
                purgeStore,
                fences,
                budgets.of(BackgroundWork.PURGES),
                view.topology());
        this.ringAccess = new RingAccess(settings.self());
        LocalStores stores = new LocalStores(replica, store, hints, dots, incompletePartitions);
        this.bulkCopies = new BulkCopies(
                settings.self(),
                stores,
                settings.pullPageBytes(),
                requests,
                partition ->
                        loopOf(partition, settings.loops()) == loop && incompletePartitions.isIncomplete(partition),
                this::copiedInBulk);
        this.exchanges = Exchanges.of(settings, loop, stores, merkleTrees, bulkCopies, requests, budgets);
        this.partitionHandoffs = PartitionHandoffs.of(settings, loop, stores, exchanges, bulkCopies, requests, budgets);
        this.partitionHandoffs.topologyChanged(view.topology());
        this.explainOperation = new ExplainOperation(settings.self(), replica, requests);
        this.sweep = new Sweep(store::read);
        this.snapshot = new LoopSnapshot(
                settings.self(),
                store,
                incompletePartitions,
                sweep,
                IntStream.range(0, partitions).filter(partition -> loopOf(partition, settings.loops()) == loop));
        this.backupReader = new BackupReader(
                settings.self(),
                store,
                merkleTrees,
                hints,
                incompletePartitions,
                purge,
                snapshot,
                budgets.of(BackgroundWork.BACKUP));
        this.restoreOperation = new RestoreOperation(replica, coordinator);
        this.indexes = new IndexUpkeep(
                settings.self(),
                loop,
                settings.loops(),
                partitions,
                new LocalIndexStore(replica, store, coordinator, incompletePartitions),
                outboxStore,
                requests,
                budgets.of(BackgroundWork.INDEXES));
        this.outbox = new Outbox(outboxStore, store::read, loop, settings.loops(), partitions);
        outbox.addUrgent(sweep);
        outbox.addThrottled(indexes, budgets.of(BackgroundWork.INDEXES));
        outbox.addThrottled(notices, budgets.of(BackgroundWork.INDEXES));
        this.diskWaits =
                new DiskWaits(settings.self(), store, hints, outboxStore, dots, coordinator, writeWaiters, bundles);
        this.messages = new DataMessageHandler(
                ringAccess,
                staleRequestGuard,
                replica,
                new PeerRequestHandler(settings.self(), replica),
                acceptor,
                coordinator,
                partitionHandoffs,
                exchanges,
                purge,
                indexes,
                notices,
                requests);
        this.tasks = tasksInOrder();
    }

    /**
     * The outbox and its consumers come before any state is written, or they could drop an entry that the state has
     * renewed. The indexes are the first task that may write states.
     */
    private Tasks tasksInOrder() {
        return new Tasks()
                .add(requests::tick, requests::isBusy)
                .add(parked::tick, parked::isBusy)
                .add(outbox::tick, outbox::isScanning)
                .add(context -> sweep.tick(context, this::reportOverdue))
                .add(notices::tick, notices::isBusy)
                .add(indexes::tick, indexes::isBusy)
                .add(this::readExpiredValues)
                .add(coordinator::tick, () -> coordinator.requestsInFlight() > 0)
                .add(bulkCopies::tick, bulkCopies::isBusy)
                .add(partitionHandoffs::tick, partitionHandoffs::isBusy)
                .add(exchanges::tick, exchanges.initiator()::isBusy)
                .add(context -> backupReader.tick(context, effects()), backupReader::isBusy)
                .add(snapshot::tick)
                .add(restoreOperation::tick, restoreOperation::isBusy)
                .add(purge::tick, purge::isBusy);
    }

    private PlaneEffects effects() {
        return Objects.requireNonNull(effects, "tasks run only during an event");
    }

    private void copiedInBulk(int partition) {
        indexes.copiedInBulk(partition);
    }

    private void reportOverdue(Key key, KeyLock lock) {
        effects().add(new Effect.Overdue(key, lock));
    }

    private void readExpiredValues(EventContext context) {
        expiries.tick(
                context.now().wallMillis(),
                (get, ended) -> reads.load(
                        List.of(get.key()), context, at -> coordinator.get(outcome -> ended.run(), get, at)));
    }

    private boolean isKeptForHistory(Key key, VersionSet state) {
        return expiries.keeps(key, state, clusterState);
    }

    /** Returns how long the oldest change of this loop has waited for its stream; 0 if none waits. */
    public long changesLagMillis(long wallMillis) {
        return notices.lagMillis(wallMillis);
    }

    /** Whether {@link #handle} may wait for the disk with this event. If not, an event loop may call it. */
    public boolean mayWaitForDisk(Event event) {
        return diskWaits.arePossible(unwrap(event), clusterState) && !parked.holdsBackRequest(event, clusterState);
    }

    /** Tells what the requests wait for now. It takes time in proportion to {@link #requestsInFlight}. */
    public KeyWaits waits() {
        KeyWaits waits = new KeyWaits(settings.self(), store, parked, clusterState);
        coordinator.describeWaits(waits);
        return waits;
    }

    /** Returns the parked event that {@code event} resumes; {@code event} itself if there is none. */
    public Event unwrap(Event event) {
        return parked.unwrap(event);
    }

    /** The number of the plane that handles {@code partition}. */
    public static int loopOf(int partition, int loops) {
        return partition % loops;
    }

    /**
     * Requests in progress: unanswered ones, and answered ones that still wait for a replica. 0 some time after the
     * last request.
     */
    public int requestsInFlight() {
        return coordinator.requestsInFlight();
    }

    /**
     * When the next {@link Event.Tick} is due. Each event can make it earlier. A tick that comes too early does no
     * harm.
     */
    public long dueNanos(long nowNanos) {
        return nextTick.dueNanos(nowNanos);
    }

    /** Handles one event. The caller carries out the effects in order before the next event. */
    public List<Effect> handle(Event arrived, Now now) {
        Event event = unwrap(arrived);
        foreground.eventBegins(arrived, nextTick.dueNanos(now.nanos()), now.nanos());
        PlaneEffects out = eventBegins(event, now);
        EventContext context = new EventContext(clusterState, now, out);
        boolean isBundle = isBundle(event);
        boolean isDue = arrived instanceof Event.Resumed resumed
                ? parked.resume(resumed.id(), context)
                : parked.admits(event, context, out);
        if (isDue) {
            handle(event, context, out);
        }
        return eventEnds(event, isBundle, context, out);
    }

    private boolean isBundle(Event event) {
        return (event instanceof Event.Received received && received.message() instanceof Message.Requests)
                || (event instanceof Event.Persisted persisted && bundles.isJoined(persisted.token()))
                || (event instanceof Event.PersistFailed failed && bundles.isJoined(failed.token()));
    }

    private void handle(Event event, EventContext context, PlaneEffects out) {
        if (ringAccess.admits(event, clusterState.view(), out) && staleRequestGuard.admits(event, out)) {
            switch (event) {
                case Event.Put put -> coordinator.put(put.request(), put.command(), context);
                case Event.PutTogether batch ->
                    coordinator.together(() -> batch.puts().forEach(put -> handle(put, context, out)));
                case Event.Renew renew -> coordinator.renew(renew.request(), renew.renewal(), context);
                case Event.Get get -> coordinator.get(get.request(), get.command(), context);
                case Event.ListPage list -> coordinator.list(list.request(), list.command(), context);
                case Event.Explain explain -> explainOperation.explain(explain.request(), explain.key(), context, out);
                case Event.BackUp backUp -> backupReader.asked(backUp, context, out);
                case Event.Snapshot asked ->
                    out.add(new Effect.SnapshotDone(
                            asked.request(), snapshot.step(asked.id(), asked.step(), asked.maxBytes(), context)));
                case Event.Restore restore -> restoreOperation.restore(restore, context, out);
                case Event.Received received -> messages.received(received.from(), received.message(), context, out);
                case Event.Undeliverable lost -> messages.undeliverable(lost.to(), lost.message(), context);
                case Event.Persisted persisted -> writeEnded(persisted.token(), ReplicaStatus.OK, context);
                case Event.PersistFailed failed -> {
                    ReplicaStatus why = failed.full() ? ReplicaStatus.STORAGE_FULL : ReplicaStatus.STORAGE_BROKEN;
                    writeEnded(failed.token(), why, context);
                }
                case Event.ReadEnded ended -> ended.read().ended(context, out);
                case Event.Loaded loaded -> loaded.then().accept(context);
                case Event.Resumed resumed -> throw new IllegalStateException("no event is parked for " + resumed);
                case Event.ViewChanged changed -> viewChanged(context);
                case Event.BucketsChanged changed -> clusterChanged();
                case Event.RepairNow repair -> {
                    exchanges.initiator().compareNow(repair.bucket(), context);
                    indexes.repair(repair.bucket());
                }
                case Event.Tick tick -> tasks.tick(context);
                case Event.ForControl other ->
                    throw new IllegalArgumentException("this event belongs to the control plane: " + other);
            }
        }
    }

    private PlaneEffects eventBegins(Event event, Now now) {
        PlaneEffects out = effects;
        if (out == null) {
            RequestIds ids = new RequestIds(loop, dots.actor(), dots.hintActor(), now);
            out = new PlaneEffects(loop, ids, writeWaiters, reads);
            effects = out;
        }
        staleRequestGuard.beginEvent(now.nanos());
        replica.eventBegins();
        clusterState = after(event, clusterState);
        notices.eventBegins(bringsPartition(event));
        return out;
    }

    /**
     * Whether the event has a page of a partition that this node gains or rebuilds. An owner that stays also gets
     * transfers, but these bring only the writes that it has missed.
     */
    private boolean bringsPartition(Event event) {
        if (!(event instanceof Event.Received(NodeId from, Message.StatesPage page))
                || page.entries().isEmpty()) {
            return false;
        }
        int partition = clusterState.partitionOf(page.entries().getFirst().key());
        return incompletePartitions.isIncomplete(partition)
                || (partitionHandoffs.incomingTransfers().awaits(page.id())
                        && clusterState.view().topology().gains(settings.self(), partition));
    }

    private List<Effect> eventEnds(Event event, boolean isBundle, EventContext context, PlaneEffects out) {
        purge.eventEnded(context);
        reportCaughtUp(out);
        List<Effect> asked = out.take();
        foreground.eventEnds(asked, context.nanos());
        List<Effect> done = bundles.bundle(asked, isBundle);
        for (int i = 0; i < done.size(); i++) {
            if (done.get(i) instanceof Effect.Persist(long token, List<Mutation> record)) {
                purge.written(record, context);
                loads.written(record);
                snapshot.beforeWrite(record);
                done.set(i, new Effect.Persist(token, outbox.extend(token, record, context)));
            }
        }
        outbox.eventEnded();
        nextTick.eventEnded(event, done.isEmpty(), tasks.isAnyBusy(), context.nanos());
        return done;
    }

    private static ClusterState after(Event event, ClusterState before) {
        return switch (event) {
            case Event.ViewChanged changed -> before.withView(changed.view());
            case Event.BucketsChanged changed -> before.withBuckets(changed.buckets());
            default -> before;
        };
    }

    private void reportCaughtUp(PlaneEffects out) {
        long epoch = clusterState.view().topology().epoch();
        if (lastCaughtUpEpoch != epoch && coordinator.isCaughtUp() && purge.knowsFences()) {
            lastCaughtUpEpoch = epoch;
            out.add(new Effect.CaughtUp(epoch));
        }
    }

    private void clusterChanged() {
        indexes.clusterChanged();
        notices.clusterChanged();
    }

    private void viewChanged(EventContext context) {
        coordinator.viewChanged(context);
        partitionHandoffs.topologyChanged(context.cluster().view().topology());
        purge.viewChanged(context);
        clusterChanged();
    }

    private void writeEnded(long token, ReplicaStatus status, EventContext context) {
        if (bundles.isJoined(token)) {
            bundles.ended(token).forEach(part -> writeEnded(part, status, context));
            return;
        }
        replica.stateView().writeEnded(token, status == ReplicaStatus.OK);
        writeWaiters.ended(token, status, context);
    }
}
