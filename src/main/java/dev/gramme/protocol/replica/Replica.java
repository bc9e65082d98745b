package dev.gramme.protocol.replica;

import dev.gramme.model.request.ClientWrite;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.SharedChange;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.LocalReplica;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.StateDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of the keys in the partitions of one data loop: the states that it holds as an owner, and the
 * hints that it keeps for other owners.
 *
 * <p>This class decides whether a write is stored as an owner or as a hint, and which {@linkplain PurgeFences purge
 * fence} a state carries. {@link VersionWriter} creates new versions, {@link StateMerger} merges those of other nodes,
 * {@link HintWriter} writes hints, and all reads and writes of single keys go through the {@link PendingStateView}.
 *
 * <p>The store reports its damage itself, with file and offset. To a request, a store that can't be read only means
 * that this node can't help. Not thread-safe.
 *
 * <p>A state is not older than the purge that its fence names, and a node refuses states below its minimum, because
 * they could bring deleted values back. Data that this node holds as an owner carries its current fence. Hints carry
 * its promised fence, which may be lower. A state made from several sources carries the lowest of their fences.
 */
public final class Replica implements LocalReplica {
    private static final WriteResult.Refused OUTDATED =
            new WriteResult.Refused(Failure.UNAVAILABLE, "tombstones were purged since the value was read: try again");

    private final NodeId self;
    private final ReplicaStore store;
    private final DotSource dots;
    private final PendingStateView stateView;
    private final IncompletePartitions incompletePartitions;
    private final StateMerger stateMerger;
    private final HintWriter hints;
    private final HintFences hintFences = new HintFences();
    private final VersionMinter minter;
    private final VersionWriter versionWriter;
    private final ListResponder listResponder;
    private final ExpirySearch expirySearch;
    private final BatchReadCheck batchCheck;

    public Replica(
            NodeId self,
            ReplicaStore store,
            Hints hinted,
            DotSource dots,
            IncompletePartitions incompletePartitions,
            SortedViews sortedViews) {
        this.self = self;
        this.store = store;
        this.dots = dots;
        this.incompletePartitions = incompletePartitions;
        this.stateView = new PendingStateView(store, hinted);
        HybridLogicalClock clock = new HybridLogicalClock();
        this.stateMerger = new StateMerger(dots, clock);
        this.hints = new HintWriter(self, stateView, stateMerger, hintFences);
        this.minter = new VersionMinter(dots, clock);
        this.versionWriter = new VersionWriter(stateView, hints, stateMerger, minter, new DocumentWriter(minter));
        this.expirySearch = new ExpirySearch(store);
        this.listResponder = new ListResponder(
                self,
                store,
                stateView,
                dots,
                incompletePartitions,
                sortedViews,
                new HintListing(self, hinted, stateView, incompletePartitions));
        this.batchCheck = new BatchReadCheck(self, store, stateView);
    }

    /** Returns the states of this replica, with the writes that are not durable yet. */
    public PendingStateView stateView() {
        return stateView;
    }

    /** Returns the writer that merges many keys of a partition at once into this replica. */
    public PartitionWriter partitionWriter() {
        return new PartitionWriter(self, stateView, stateMerger);
    }

    /** Returns the writer that restores states from a backup into this replica, with hints for the other owners. */
    public BackupRestore backupRestore() {
        return new BackupRestore(self, partitionWriter(), hints);
    }

    HintWriter hints() {
        return hints;
    }

    /** Call this before each event: see {@link PendingStateView}. */
    public void eventBegins() {
        stateView.eventBegins();
        batchCheck.eventBegins();
    }

    @Override
    public void batchBegins(List<Key> records) {
        batchCheck.begin(records);
    }

    @Override
    public List<Key> batchOf(Key key) {
        return batchCheck.batchOf(key);
    }

    /** Whether a batch has {@linkplain #batchBegins begun} in this event. */
    public boolean hasBatchBegun() {
        return batchCheck.hasAnyBegun();
    }

    BatchReadCheck batchCheck() {
        return batchCheck;
    }

    /** Whether the state that this node holds of the key as an owner is on its disk. */
    public boolean isOwnedStateDurable(Key key) {
        return stateView.pendingWrite(key, /* hintFor= */ null) == null;
    }

    @Override
    public boolean isWritable() {
        return stateView.isWritable();
    }

    @Override
    public boolean takesValueOf(int sizeBytes) {
        return sizeBytes <= ReplicaStore.SMALL_VALUE_BYTES ? stateView.isWritable() : stateView.takesLargeValues();
    }

    @Override
    public boolean isActorProvisional() {
        return dots.isProvisional();
    }

    @Override
    public boolean takesDeletes() {
        return stateView.takesDeletes();
    }

    /**
     * Whether the disk has room for what {@link #merge} would write.
     *
     * @throws StoreBrokenException if the partition's store can't be read
     */
    boolean hasRoomFor(Key key, VersionSet state, ClusterState cluster) {
        if (stateView.takes(state)) {
            return true;
        }
        if (!takesDeletes()) {
            return false;
        }
        // The disk is full. A background delete is how it gets room again, and can't run without its job record.
        if (key.bucket().equals(BackgroundDelete.JOBS_BUCKET)) {
            return true;
        }
        int partition = cluster.partitionOf(key);
        VersionSet held = cluster.owns(self, partition) ? stateView.owned(partition, key) : VersionSet.EMPTY;
        VersionSet merged = held.merge(state).applyPolicy(cluster.policy(key));
        return DiskReserve.admits(held, merged, partition, self, cluster.view());
    }

    @Override
    public long digestOf(int partition, VersionSet state) {
        return store.digestOf(partition, state);
    }

    /**
     * Reads a key as another node would see it: the state that this node holds as an owner, if it is one, merged with
     * its hints. Returns null if the store can't be read.
     */
    @Override
    public @Nullable ReadResult read(int partition, Key key, ClusterState clusterState) {
        try {
            VersionSet hinted = stateView.hinted(partition, key);
            boolean isHinted = !hinted.isEmpty();
            PurgeFences purgeFences = clusterState.purgeFences();
            PurgeFence fence = isHinted ? purgeFences.promisedFence(partition) : purgeFences.fence(partition);
            if (!clusterState.owns(self, partition)) {
                return new ReadResult(hinted, isHinted, ReplicaStatus.OK, fence);
            }
            VersionSet owned = stateView.owned(partition, key);
            VersionSet state = isHinted ? owned.mergeAndRemember(hinted) : owned;
            // Check the status after the read, because a loss that affected the read is marked by now. A partition is
            // lost if it is damaged and its rebuild has found no intact replica. Only a key without a state is in doubt
            // there. One that has survived is answered as usual, or its reads would fail until an operator accepts the
            // loss.
            boolean hasSurvived = !state.isEmpty() && incompletePartitions.isLost(partition);
            return new ReadResult(
                    state, isHinted, hasSurvived ? ReplicaStatus.OK : incompletePartitions.statusOf(partition), fence);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    /**
     * Whether {@link #read} would find a state with this digest in a complete partition, and no hint. Unlike a read,
     * this need not decode the state and copy its values. May wrongly say no.
     */
    boolean holdsExactly(int partition, Key key, long digest, ClusterState clusterState) {
        try {
            // The status comes last, as in a read.
            return clusterState.owns(self, partition)
                    && stateView.hinted(partition, key).isEmpty()
                    && stateView.hasDigest(partition, key, digest)
                    && incompletePartitions.statusOf(partition) == ReplicaStatus.OK;
        } catch (StoreBrokenException e) {
            return false;
        }
    }

    @Override
    public PutCommand withRequestTime(PutCommand command, EventContext event) {
        return minter.withRequestTime(
                command, event.cluster().bucket(command.key().bucket()), event.now());
    }

    @Override
    public WriteResult write(
            ClientWrite write, int partition, @Nullable NodeId hintFor, List<NodeId> unserved, EventContext event) {
        WriteTarget target = new WriteTarget(partition, write.key(), hintFor, unserved);
        try {
            batchCheck.beforeWrite(write.key(), hintFor != null || !unserved.isEmpty(), event.cluster());
            return switch (write) {
                case PutCommand put -> put(put, target, event);
                case SharedChange shared ->
                    versionWriter.change(shared.commands(), target, fenceOfPut(target, event), event);
                case Renewal renewal -> renew(renewal, target, event);
            };
        } catch (StoreBrokenException e) {
            return new WriteResult.Refused(
                    Failure.STORAGE_BROKEN, "the store of partition " + partition + " at this node can't be read");
        }
    }

    /** Writes a put. In the mode {@code AfterRead} it brings a state that was read earlier, which may be outdated. */
    private WriteResult put(PutCommand put, WriteTarget target, EventContext event) {
        if (!(put.mode() instanceof WriteMode.AfterRead found)) {
            return versionWriter.put(put, target, fenceOfPut(target, event), event);
        }
        PurgeFence readFence = refreshedFence(found.state(), found.fence(), target, event);
        if (isOutdated(readFence, target, event)) {
            return OUTDATED;
        }
        PurgeFence fence =
                PurgeFence.min(fenceOfPut(target, event), fenceOfRead(found.state(), readFence, target, event));
        return versionWriter.put(put, target, fence, event);
    }

    private WriteResult renew(Renewal renewal, WriteTarget target, EventContext event) {
        PurgeFence readFence = refreshedFence(renewal.replicaState(), renewal.fence(), target, event);
        return isOutdated(readFence, target, event)
                ? OUTDATED
                : versionWriter.renew(
                        renewal, target, fenceOfRead(renewal.replicaState(), readFence, target, event), event);
    }

    /**
     * Returns the fence by which a state that was read under {@code found} is judged. If this node holds or has
     * replaced all its versions, the state can bring nothing back, and is as recent as the node's own. So a purge of
     * other keys between a read and its write does not fail the write.
     */
    private PurgeFence refreshedFence(VersionSet read, PurgeFence found, WriteTarget target, EventContext event) {
        PurgeFence current = event.cluster().purgeFences().fence(target.partition());
        return found.isOlderThan(current) && holdsAllOf(read, target) ? current : found;
    }

    private boolean holdsAllOf(VersionSet read, WriteTarget target) {
        return versionWriter.held(target).context().covers(read.context());
    }

    /** Whether a read under this fence is too old for this node to store its result. */
    private static boolean isOutdated(PurgeFence found, WriteTarget target, EventContext event) {
        PurgeFences fences = event.cluster().purgeFences();
        int partition = target.partition();
        return found.isOlderThan(
                target.isOwned() ? fences.minimumMergeFence(partition) : fences.minimumHintFence(partition));
    }

    /**
     * Returns the fence of a version that this node is about to create, as an owner or as a fallback. For a fallback it
     * also records the fence of the hint, so call it before the hint is written.
     */
    private PurgeFence fenceOfPut(WriteTarget target, EventContext event) {
        PurgeFences fences = event.cluster().purgeFences();
        int partition = target.partition();
        if (target.isOwned()) {
            return fences.fence(partition);
        }
        // A client's write is new, whatever fence this node has heard of. But it is merged with any hints of the key,
        // and the result then carries their fence.
        hints.recordFence(partition, target.key(), PurgeFence.HIGHEST);
        return stateView.hinted(partition, target.key()).isEmpty()
                ? fences.fence(partition)
                : fences.promisedFence(partition);
    }

    /**
     * Returns the fence of a state that includes the result of a read, which was made under the fence {@code found}.
     * Like {@link #fenceOfPut}, it also records the fence of a fallback's hint.
     */
    private PurgeFence fenceOfRead(VersionSet read, PurgeFence found, WriteTarget target, EventContext event) {
        PurgeFences fences = event.cluster().purgeFences();
        if (target.isOwned()) {
            return PurgeFence.min(found, fences.fence(target.partition()));
        }
        // A read that adds nothing to the hints does not make them any older.
        hints.recordFence(target.partition(), target.key(), holdsAllOf(read, target) ? PurgeFence.HIGHEST : found);
        return PurgeFence.min(found, fences.promisedFence(target.partition()));
    }

    /** Whether the hints for the key were taken in this boot, under this fence or higher ones. */
    public boolean isHintFenceAtLeast(Key key, PurgeFence fence) {
        return hintFences.isAtLeast(key, fence);
    }

    /** Forgets how old the hints are: they may be older than this node thinks. */
    public void forgetHintFences() {
        hintFences.clear();
    }

    @Override
    public void list(ListRequest request, EventContext event, BiConsumer<ListReply, EventContext> then) {
        listResponder.answer(request, event, then);
    }

    @Override
    public void listExpired(long client, ListCommand.ExpiredItems command, EventContext event) {
        expirySearch.items(client, command, event);
    }

    @Override
    public void listDueTables(long client, ListCommand.DueTables command, EventContext event) {
        expirySearch.tables(client, command, event);
    }

    /**
     * Switches to a new actor, because versions of the current one were dropped. If this node has left the ring, it
     * tells the members its last dots, which background deletes need.
     */
    public void renewActor(ClusterState clusterState, Effects out) {
        dots.renewActor();
        if (!clusterState.view().topology().members().contains(self)) {
            listResponder.sayFarewell(clusterState.view(), out);
        }
    }

    /** Takes note of the last dots of a node that has left the ring. */
    public void heardFarewell(NodeId from, ListReply.Dots last, EventContext event) {
        listResponder.heardFarewell(from, last, event.now());
    }

    /**
     * Merges {@code state} into what this node holds, as an owner or as a hint. The caller must have checked that it is
     * not {@linkplain dev.gramme.protocol.core.PurgeFences too old}.
     *
     * @param delta with which {@code state} was rebuilt from this node's own; null if it came whole
     * @param hintFor null to merge it as an owner
     * @return the id of the write to wait for; null if the state is durable already
     * @throws StoreBrokenException if the partition's store can't be read
     */
    @Nullable
    WriteId merge(
            int partition,
            Key key,
            VersionSet state,
            @Nullable StateDelta delta,
            @Nullable NodeId hintFor,
            EventContext event) {
        ClusterState clusterState = event.cluster();
        Effects out = event.out();
        stateMerger.observe(state, event.now());
        if (hintFor == null || hintFor.equals(self)) {
            return mergeOwned(partition, key, state, delta, /* pointer= */ null, event);
        }
        if (clusterState.owns(self, partition)) {
            // An owner stores the state once. Its hint only points to that.
            VersionSet hint = hints.hint(partition, key, hintFor, state, /* pointer= */ true, clusterState.policy(key));
            Mutation.SetHint pointer = new Mutation.SetHint(partition, key, hintFor, hint);
            return mergeOwned(partition, key, state, delta, pointer, event);
        }
        return hints.merge(partition, key, state, hintFor, clusterState, out);
    }

    /** Whether a merge as an owner would only yield the message's state, so that {@link #replace} is enough. */
    boolean holdsReplaced(int partition, Message.ReplicaPut put, EventContext event) {
        return put.replacedDigest() != 0
                && put.hintFor() == null
                && stateMerger.hasNothingToCheck(put.key(), put.state(), event)
                && stateView.hasDigest(partition, put.key(), put.replacedDigest());
    }

    /** Stores the state as an owner, without decoding the one that it replaces. Most plain puts take this way. */
    WriteId replace(int partition, Key key, VersionSet state, EventContext event) {
        stateMerger.observe(state, event.now());
        VersionSet kept = state.within(event.cluster().retryWindow());
        return stateView.write(List.of(new Mutation.SetState(partition, key, kept)), event.out());
    }

    /**
     * Merges as an owner, and returns what {@link #merge} does.
     *
     * @param pointer a hint for another owner, to write in the same log entry; null for none
     */
    private @Nullable WriteId mergeOwned(
            int partition,
            Key key,
            VersionSet state,
            @Nullable StateDelta delta,
            Mutation.@Nullable SetHint pointer,
            EventContext event) {
        Effects out = event.out();
        VersionSet owned = stateView.owned(partition, key);
        VersionSet merged = stateMerger.absorb(owned, key, state, event);
        Mutation.SetState change = new Mutation.SetState(partition, key, merged);
        List<Mutation> unordered = UnorderedWrites.save(self, change, List.of(owned, state), event.cluster(), out);
        // Nothing is new. The caller must still wait if an earlier write of this state is not durable yet.
        if (owned.equals(merged) && pointer == null && unordered.isEmpty()) {
            out.count(MetricEvent.REPLICA_WRITE_CHANGED_NOTHING);
            return stateView.pendingWrite(key, /* hintFor= */ null);
        }
        List<Mutation> logEntry = new ArrayList<>(unordered);
        // The sender's delta leads to its own state. If the merge has another result, the log needs a new delta.
        StateDelta logged = delta != null && merged.equals(state) ? delta : deltaBetween(owned, merged, event);
        logEntry.add(new Mutation.SetState(partition, key, merged, logged));
        if (pointer != null) {
            logEntry.add(pointer);
        }
        return stateView.write(logEntry, out);
    }

    private static @Nullable StateDelta deltaBetween(VersionSet base, VersionSet state, EventContext event) {
        return StateDeltas.suits(state, event.cluster().view().version()) ? StateDeltas.ofVersions(base, state) : null;
    }

    /** Merges what a read has found, unless tombstones were purged meanwhile. The client has its answer already. */
    @Override
    public void repair(int partition, Key key, VersionSet state, PurgeFence fence, EventContext event) {
        if (fence.isOlderThan(event.cluster().purgeFences().minimumMergeFence(partition))) {
            return;
        }
        try {
            if (hasRoomFor(key, state, event.cluster())) {
                merge(partition, key, state, /* delta= */ null, /* hintFor= */ null, event);
            }
        } catch (StoreBrokenException e) {
            // The store has failed since the read. It reports that itself, and the repair can be skipped.
            return;
        }
    }

    /**
     * Stores a hint, which points to this node's own replica if that has the state and this node is an owner.
     *
     * @return the id of the write; null if nothing was written
     */
    @Override
    public @Nullable WriteId keepHint(
            int partition,
            Key key,
            NodeId owner,
            VersionSet state,
            boolean isInReplica,
            PurgeFence fence,
            EventContext event) {
        PurgeFences purgeFences = event.cluster().purgeFences();
        if (fence.isOlderThan(purgeFences.minimumHintFence(partition))) {
            // Since the write began, this node has raised its minimum fence, for example after learning that it missed
            // a purge. It has promised to keep no older hint, so it stores none.
            event.out().count(MetricEvent.OUTDATED_REFUSED);
            return null;
        }
        try {
            hints.recordFence(partition, key, fence);
            return hints.keep(partition, key, owner, state, isInReplica, event);
        } catch (StoreBrokenException e) {
            // The hint points to a state that can't be read now. It stays, and is delivered when the state can be read.
            return null;
        }
    }

    /**
     * Replaces the hint for {@code owner} with hints for {@code recipients}, in one log entry. If this node is a
     * recipient, it merges the state.
     *
     * @param hint the hint's state; empty if it points to this node's own state
     * @throws StoreBrokenException if the partition's store is needed for it and can't be read; then nothing was done
     */
    public void reassignHint(
            int partition, Key key, NodeId owner, VersionSet hint, List<NodeId> recipients, EventContext event) {
        hints.reassign(partition, key, owner, hint, recipients, event);
    }
}
