package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.core.replica.StateComparison;
import dev.gramme.protocol.filetransfer.FileTransfers;
import dev.gramme.protocol.hints.HintDelivery;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.FileTransferStore;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.transfer.TransferStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives anti-entropy, hinted handoff and the transfers of keys and of files access to the local data of one data plane.
 * Each declares an interface for what it needs, and this class implements them by reading from the store and writing
 * through the {@link Replica}.
 *
 * <p>These interfaces report an unreadable store as null or false, so a {@link StoreBrokenException} is dropped here.
 * The store itself has reported the damage by then. {@link #drop} and {@link #reassign} also return false if the
 * current event has written the hint's key, because the store does not show that write yet.
 */
final class LocalStores implements TransferStore, HintDelivery.Holder, FileTransfers.Receiver {
    private final Replica replica;
    private final ReplicaStore store;
    private final Hints hints;
    private final DotSource dots;
    private final IncompletePartitions incompletePartitions;

    LocalStores(
            Replica replica,
            ReplicaStore store,
            Hints hints,
            DotSource dots,
            IncompletePartitions incompletePartitions) {
        this.replica = replica;
        this.store = store;
        this.hints = hints;
        this.dots = dots;
        this.incompletePartitions = incompletePartitions;
    }

    Replica replica() {
        return replica;
    }

    ReplicaStore store() {
        return store;
    }

    Hints hints() {
        return hints;
    }

    @Override
    public IncompletePartitions incompletePartitions() {
        return incompletePartitions;
    }

    @Override
    public @Nullable Page page(int partition, @Nullable Key after, @Nullable Key until, int maxBytes) {
        try {
            return store.scan(partition, after, until, maxBytes, ReplicaStore.LEAST_ENTRY_BYTES)
                    .withDigests(/* withStates= */ true);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public @Nullable VersionSet ownState(int partition, Key key) {
        try {
            return store.read(partition, key);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public @Nullable VersionSet uncachedState(int partition, Key key) {
        try {
            return store.readUncached(partition, key);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public boolean holds(int partition) {
        return store.holds(partition);
    }

    @Override
    public boolean isLarge(int partition) {
        return fileTransfers().isLarge(partition);
    }

    @Override
    public FileTransferStore fileTransfers() {
        return store.fileTransfers();
    }

    @Override
    public FileTransferStore.Filter plainStates(long wallMillis) {
        return new PlainStates(dots.actor(), wallMillis);
    }

    @Override
    public boolean isWritable() {
        return store.isWritable();
    }

    /** Handing data on to its owners frees space, so a full disk takes those writes as it takes deletes. */
    @Override
    public boolean takesHandoffs() {
        return store.takesDeletes();
    }

    @Override
    public @Nullable StateComparison compare(int partition, List<Message.KeyState> offers) {
        try {
            return replica.partitionWriter().compare(partition, offers);
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public @Nullable List<WriteId> merge(int partition, List<Message.KeyState> entries, EventContext event) {
        try {
            return replica.partitionWriter().merge(partition, entries, event.cluster(), event.now(), event.out());
        } catch (StoreBrokenException e) {
            return null;
        }
    }

    @Override
    public boolean storeHints(List<Message.KeyState> entries, PurgeFence fence, EventContext event) {
        try {
            replica.backupRestore().restore(entries, fence, event.cluster(), event.now(), event.out());
            return true;
        } catch (StoreBrokenException e) {
            return false;
        }
    }

    @Override
    public boolean drop(Hints.Hint hint, EventContext event) {
        // The caller has judged the hint by the store, which does not show this event's write of the key yet. The owner
        // may lack that write, and would not get it as a hint if this one were dropped.
        if (replica.stateView().hasJustWritten(hint.key())) {
            return false;
        }
        event.out().persist(List.of(new Mutation.DropHint(hint.partition(), hint.key(), hint.owner())));
        return true;
    }

    @Override
    public boolean reassign(Hints.Hint hint, List<NodeId> newOwners, EventContext event) {
        if (!takesHandoffs() || replica.stateView().hasJustWritten(hint.key())) {
            return false;
        }
        try {
            replica.reassignHint(hint.partition(), hint.key(), hint.owner(), hint.state(), newOwners, event);
            return true;
        } catch (StoreBrokenException e) {
            return false;
        }
    }

    @Override
    public boolean isIncomplete(int partition) {
        return incompletePartitions.isIncomplete(partition);
    }

    @Override
    public long hintActor() {
        return dots.hintActor();
    }

    @Override
    public void renewHintActor() {
        dots.renewHintActor();
    }
}
