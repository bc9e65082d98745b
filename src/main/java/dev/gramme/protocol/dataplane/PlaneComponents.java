package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.antientropy.MerkleTrees;
import dev.gramme.protocol.backup.BackupReader;
import dev.gramme.protocol.backup.restore.AbsenceCheck;
import dev.gramme.protocol.backup.restore.RestoreOperation;
import dev.gramme.protocol.backup.snapshot.LoopSnapshot;
import dev.gramme.protocol.changes.Expiries;
import dev.gramme.protocol.changes.Flushes;
import dev.gramme.protocol.changes.Notices;
import dev.gramme.protocol.changes.WriteSpread;
import dev.gramme.protocol.coordinator.CoordinatorLimits;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.WriteWaiters;
import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.protocol.core.background.BackgroundBudgets;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.hedge.Hedging;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.damage.BadSectorRepair;
import dev.gramme.protocol.damage.ReplicaWitness;
import dev.gramme.protocol.dataplane.reads.KeyLoads;
import dev.gramme.protocol.dataplane.reads.ParkedEvents;
import dev.gramme.protocol.dataplane.reads.PlaneReads;
import dev.gramme.protocol.dataplane.reclaim.ExpiredValues;
import dev.gramme.protocol.dataplane.reclaim.WriterDelay;
import dev.gramme.protocol.drop.DropFencing;
import dev.gramme.protocol.drop.DropSweep;
import dev.gramme.protocol.erasure.LoopErasure;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.index.IndexCheckTrigger;
import dev.gramme.protocol.index.IndexUpkeep;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.outbox.Outbox;
import dev.gramme.protocol.outbox.OutboxStore;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.PeerRequestHandler;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.SortedViews;
import dev.gramme.protocol.strong.Acceptor;
import dev.gramme.protocol.strong.LocalProposer;
import dev.gramme.protocol.tombstone.PartitionFences;
import dev.gramme.protocol.tombstone.TombstonePurge;
import dev.gramme.protocol.transaction.Sweep;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Creates the components of one {@link DataPlane}, connects them, and fixes the order in which they are ticked. The
 * plane itself passes events to them.
 *
 * <p>The plane is an object graph that is built by hand, because the same code runs in the simulator, without CDI. A
 * new component is created in the constructor. If it works in the background, it also needs a place in
 * {@link #tasksInOrder}.
 */
final class PlaneComponents {
    // Admission: whether an event is handled now, later or never.
    final RingAccess ringAccess;
    final StaleRequestGuard staleRequestGuard = new StaleRequestGuard();
    final ParkedEvents parked;

    // Reads from the disk, and writes to it.
    final KeyLoads loads;
    final DiskReads reads;
    final DiskWaits diskWaits;
    final WriteWaiters writeWaiters = new WriteWaiters();
    final RecordBundles bundles = new RecordBundles();

    // Requests of clients and of other nodes.
    final Replica replica;
    final SortedViews sortedViews;
    final Coordinator coordinator;
    final DataMessageHandler messages;

    // Repair, transfers and the purge of tombstones.
    final Exchanges exchanges;
    final PartitionHandoffs partitionHandoffs;
    final Hedging hedging;
    final PartitionFences fences;
    final TombstonePurge purge;
    final ExpiredValues expiredValues;
    final WriterDelay writerDelay;
    final LoopErasure erasure;
    private final DropSweep dropSweep;
    private final DropFencing dropFencing;
    private final FileTransfers fileTransfers;
    private final BadSectorRepair badSectors;
    private final ReplicaWitness witness;
    private final PendingRequests requests;

    // Work that follows from writes: indexes, change streams and abandoned transactions.
    final Outbox outbox;
    final IndexUpkeep indexes;
    final IndexCheckTrigger indexCheckTrigger;
    final Notices notices;
    private final Expiries expiries;
    private final Sweep sweep;

    // Requests of operators.
    final ExplainOperation explainOperation;
    final LoopSnapshot snapshot;
    final BackupReader backupReader;
    final RestoreOperation restoreOperation;

    final Tasks tasks;

    private final Supplier<ClusterState> clusterState;
    private final Supplier<PlaneEffects> effects;

    /**
     * @param clusterState returns the plane's current view and buckets; called only during an event
     * @param effects returns the collector of the plane's effects; called only during an event
     */
    PlaneComponents(
            DataPlaneSettings settings,
            int loop,
            ClusterView view,
            ReplicaStore store,
            MerkleTrees merkleTrees,
            Hints hints,
            OutboxStore outboxStore,
            DotSource dots,
            IncompletePartitions incompletePartitions,
            BackgroundBudgets budgets,
            Supplier<ClusterState> clusterState,
            Supplier<PlaneEffects> effects) {
        this.clusterState = clusterState;
        this.effects = effects;
        this.requests = new PendingRequests(settings.knobs());
        NodeId self = settings.self();
        LoopPartitions loopPartitions = new LoopPartitions(loop, settings.loops());
        Topology topology = view.topology();
        int partitions = topology.settled().partitions();
        IntPredicate isOfThisLoop = loopPartitions::contains;

        // Admission and reads.
        this.ringAccess = new RingAccess(self);
        this.loads = new KeyLoads(self, loopPartitions, store);
        this.hedging = new Hedging();
        this.parked = new ParkedEvents(loads, hedging, staleRequestGuard, settings.loops());
        this.reads = new PlaneReads(store, incompletePartitions, parked, effects);

        // The two sides of a request.
        this.sortedViews = new SortedViews(
                store, incompletePartitions, settings.heapBytes() / SortedViews.HEAP_DIVISOR / settings.loops());
        this.replica = new Replica(self, store, hints, dots, incompletePartitions, sortedViews);
        // A read from a hung disk would stop the whole loop. If it fails instead, requests go on to other replicas.
        replica.stateView().failReadsWhile(loads::isHung);
        Acceptor acceptor = new Acceptor(self, replica.stateView(), incompletePartitions, dots);
        this.coordinator = new Coordinator(
                coordinatorLimits(settings),
                replica,
                loads,
                hedging,
                new LocalProposer(acceptor, loopPartitions, settings.heapBytes()),
                topology.epoch());

        // The purge of tombstones, and of dropped buckets.
        this.dropSweep = new DropSweep(loopPartitions, store, hints, budgets.of(BackgroundWork.PURGES));
        OutdatedHints outdatedHints = new OutdatedHints(replica, hints);
        LocalPurgeStore purgeStore = new LocalPurgeStore(
                replica,
                store,
                hints,
                dots,
                coordinator,
                incompletePartitions,
                this::isKeptForHistory,
                outdatedHints,
                dropSweep);
        this.fences = new PartitionFences(self, topology, purgeStore);
        this.purge = new TombstonePurge(
                self,
                loopPartitions,
                settings.purges(),
                purgeStore,
                fences,
                budgets.of(BackgroundWork.PURGES),
                topology);
        this.dropFencing = new DropFencing(loopPartitions, dropSweep, purge);
        this.expiredValues = new ExpiredValues(
                self,
                loopPartitions,
                settings.purges().stubAfterMillis(),
                store,
                incompletePartitions,
                coordinator,
                budgets.of(BackgroundWork.EXPIRY));
        this.writerDelay = new WriterDelay(expiredValues.pace(), purge.pace());

        // Anti-entropy, hinted handoff and transfers.
        LocalStores stores = new LocalStores(replica, store, hints, dots, incompletePartitions);
        this.fileTransfers = new FileTransfers(
                self, stores, settings.pullPageBytes(), requests, purge::askForFencesNow, this::receivedAsFile);
        this.exchanges = Exchanges.of(settings, loopPartitions, stores, merkleTrees, fileTransfers, requests, budgets);
        this.partitionHandoffs = PartitionHandoffs.of(
                settings, loopPartitions, stores, exchanges, fileTransfers, this::announceAgain, requests, budgets);
        this.partitionHandoffs.topologyChanged(topology);
        this.badSectors = new BadSectorRepair(self, loopPartitions, store.unreadableFiles(), requests);
        this.witness = new ReplicaWitness(self, store, incompletePartitions, budgets.of(BackgroundWork.EXCHANGES));

        // Requests of operators. A snapshot consults the sweep for abandoned transactions.
        this.sweep = new Sweep(store::read);
        this.snapshot = new LoopSnapshot(
                self,
                store,
                incompletePartitions,
                sweep,
                IntStream.range(0, partitions).filter(isOfThisLoop));
        BackgroundBudget backupBudget = budgets.of(BackgroundWork.BACKUP);
        this.backupReader =
                new BackupReader(self, store, merkleTrees, hints, incompletePartitions, purge, snapshot, backupBudget);
        AbsenceCheck absenceCheck = new AbsenceCheck(self, replica, requests);
        this.restoreOperation = new RestoreOperation(replica, coordinator, absenceCheck, settings.maxRequestsPerLoop());
        this.explainOperation = new ExplainOperation(self, replica, requests);

        // The outbox and its consumers.
        this.expiries = new Expiries(self);
        WriteSpread spread = new WriteSpread(self, hints, exchanges.initiator());
        Flushes flushes = new Flushes(self, loopPartitions, outboxStore, incompletePartitions::isIncomplete, spread);
        this.notices = new Notices(self, expiries, flushes, outboxStore, requests, settings.knobs());
        LocalIndexStore indexStore =
                new LocalIndexStore(replica, store, coordinator, incompletePartitions, exchanges.initiator());
        this.indexCheckTrigger = new IndexCheckTrigger(
                self,
                /* watchesRing= */ loop == 0,
                incompletePartitions,
                outboxStore,
                exchanges.initiator()::takeRecovery,
                topology);
        this.indexes = new IndexUpkeep(
                self,
                loopPartitions,
                partitions,
                indexStore,
                outboxStore,
                requests,
                budgets.of(BackgroundWork.INDEXES),
                settings.knobs());
        this.outbox = new Outbox(outboxStore, store::read, loopPartitions, partitions);
        outbox.addUrgent(sweep);
        outbox.addThrottled(indexes, budgets.of(BackgroundWork.INDEXES));
        outbox.addThrottled(notices, budgets.of(BackgroundWork.INDEXES));

        this.erasure = new LoopErasure(
                new LoopErasure.Parts(
                        self,
                        store,
                        hints,
                        outboxStore,
                        (partition, entry, time) -> !indexes.isUndelivered(partition, entry, time),
                        indexCheckTrigger,
                        indexes,
                        purge,
                        exchanges.initiator()::catchUpWith,
                        (then, command, event) -> reads.load(
                                List.of(command.key()),
                                event,
                                at -> coordinator.put(then, replica.withRequestTime(command, at), at)),
                        budgets.of(BackgroundWork.EXPIRY),
                        settings.purges().ageMillis()),
                loopPartitions);

        // Routing of events to all of the above.
        this.diskWaits = new DiskWaits(self, store, hints, outboxStore, dots, coordinator, writeWaiters, bundles);
        this.messages = new DataMessageHandler(
                ringAccess,
                staleRequestGuard,
                replica,
                new PeerRequestHandler(self, replica),
                acceptor,
                coordinator,
                partitionHandoffs,
                exchanges,
                witness,
                absenceCheck,
                purge,
                indexes,
                indexCheckTrigger,
                notices,
                requests);
        this.tasks = tasksInOrder();
    }

    private static CoordinatorLimits coordinatorLimits(DataPlaneSettings settings) {
        return new CoordinatorLimits(
                settings.self(),
                settings.maxRequestsPerLoop(),
                settings.maxInFlightPerPeer(),
                settings.hedgeCapMillis(),
                settings.replicaTimeoutMillis());
    }

    /**
     * Lists the tasks of a tick, each with its deadline or an optional test of whether it needs frequent ticks now.
     *
     * <p>The order matters. The outbox has an entry for each write that indexes, change streams or the sweep have yet
     * to process. It and these consumers must run before the tick writes any state, or they could drop an entry that
     * such a write has just renewed. The indexes are the first task that may write states, apart from stubs and
     * forgotten remains.
     */
    private Tasks tasksInOrder() {
        return new Tasks(() -> effects.get().size())
                .add(expiredValues::tick, expiredValues::isBusy)
                .add(erasure::tick, erasure::isBusy)
                .add(dropSweep::tick, dropSweep::isBusy)
                .add(requests::tick, requests::isBusy)
                .add(context -> parked.tick(context, effects.get()), parked::isBusy)
                .add(outbox::tick, outbox::isScanning)
                .addTimed(context -> sweep.tick(context, this::reportOverdue), sweep::dueNanos)
                .add(notices::tick, notices::isBusy)
                .add(indexes::tick, indexes::isBusy)
                .add(context -> indexes.answerWaiters(outbox.isScanning(), context.nanos()))
                .add(this::readExpiredValues)
                .add(expiredValues::readStrongValues)
                .add(erasure::sendCommands)
                .addTimed(coordinator::tick, coordinator::dueNanos)
                .pollWhile(() -> writerDelay.heldAnswers() > 0)
                .add(fileTransfers::tick, fileTransfers::isBusy)
                .add(partitionHandoffs::tick, partitionHandoffs::isBusy)
                .add(exchanges::tick, exchanges.initiator()::isBusy)
                .add(indexCheckTrigger::tick)
                .add(backupReader::tick, backupReader::isBusy)
                .add(badSectors::tick)
                .add(witness::tick, witness::isBusy)
                .add(snapshot::tick)
                .add(restoreOperation::tick, restoreOperation::isBusy)
                .add(purge::tick, purge::isBusy)
                .add(dropFencing::tick);
    }

    private void announceAgain(int partition, List<Message.KeyState> own, EventContext event) {
        notices.announceAfterChange(partition, own, event);
    }

    /** A file transfer bypasses the log, so those who follow the writes have seen nothing of its keys. */
    private void receivedAsFile(int partition) {
        indexes.receivedAsFile(partition);
        dropSweep.receivedAsFile(partition);
        sortedViews.dropAll();
    }

    private void reportOverdue(Key key, KeyLock lock) {
        effects.get().add(new DataEffect.Overdue(key, lock));
    }

    /**
     * Reads values as they expire, if their bucket's change stream must report that. Expiry itself writes nothing, but
     * the read makes the owners agree on a delete.
     */
    private void readExpiredValues(EventContext context) {
        expiries.tick(
                context.now().confirmedMillis(),
                (get, ended) -> reads.load(
                        List.of(get.key()), context, at -> coordinator.get(outcome -> ended.run(), get, at)));
    }

    /** Whether a change stream still needs this state, so that the purge must leave it alone. */
    private boolean isKeptForHistory(Key key, VersionSet state) {
        return expiries.keeps(key, state, clusterState.get());
    }
}
