package dev.gramme.storage.stores;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.hint.HintStore;
import dev.gramme.storage.hint.StoredOutbox;
import dev.gramme.storage.log.LogEntry;
import dev.gramme.storage.log.PersistCallback;
import dev.gramme.storage.partition.PartitionMemtable;
import dev.gramme.storage.partition.StateStore;
import dev.gramme.storage.partition.StateUpdater;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Applies mutations in memory, to the partitions' states and the hints, so that readers see them before they are
 * durable. The caller also appends them as one log entry. After a crash, the mutations in the log are applied here
 * again. Pending updates are stored among the hints.
 */
public final class MutationApplier {
    private final StateStore states;
    private final StateUpdater updater;
    private final HintStore hints;

    public MutationApplier(StateStore states, HintStore hints) {
        this.states = states;
        this.updater = states.updater();
        this.hints = hints;
    }

    /**
     * Applies the mutations of one log entry. Readers see them when this returns.
     *
     * @return the callback to use for this entry, which calls {@code done} in the end
     */
    public PersistCallback apply(LogEntry logEntry, PersistCallback done) {
        List<Mutation> mutations = logEntry.mutations();
        // The comparison only saves the search for the usual entry, which has nothing but states.
        PersistCallback callback = logEntry.states().size() < mutations.size() ? countHintDrops(mutations, done) : done;
        Iterator<MemtableEntry> encoded = logEntry.states().iterator();
        for (int i = 0; i < mutations.size(); i++) {
            Mutation mutation = mutations.get(i);
            switch (mutation) {
                case Mutation.SetState set -> updater.set(set, encoded.next());
                case Mutation.SetHint hint -> hints.set(hint.partition(), hint.key(), hint.owner(), hint.state());
                case Mutation.DropHint drop -> hints.drop(drop.partition(), drop.key(), drop.owner());
                case Mutation.SetPendingUpdate update -> new StoredOutbox(hints).set(update);
                case Mutation.DropPendingUpdate update -> new StoredOutbox(hints).drop(update);
                case Mutation.DropPartition drop ->
                    callback = confirming(drop.partition(), updater.drop(drop.partition()), callback);
                case Mutation.QuarantinePartition(int partition, PurgeFence fence) ->
                    callback = confirming(partition, updater.quarantine(partition, fence), callback);
                case Mutation.PromiseFence promise -> callback = promise(promise, callback);
                // It changes nothing. Its writer only waits for the callback, which comes after those of all earlier
                // entries.
                case Mutation.Barrier barrier -> {}
                case Mutation.Purge purge -> updater.purge(purge.partition(), purge.purgedFence(), purge.keys());
            }
        }
        return callback;
    }

    private PersistCallback countHintDrops(List<Mutation> mutations, PersistCallback done) {
        int[] partitions = mutations.stream()
                .filter(Mutation.DropHint.class::isInstance)
                .mapToInt(Mutation::partition)
                .toArray();
        return partitions.length == 0 ? done : hints.pendingDrops().add(partitions, done);
    }

    /**
     * Whether the log entry may keep its deltas. Call this before {@link #apply}. Each delta must begin at the state
     * that the key has now, which a purge, a drop or damage may have removed since the delta was made. A log entry
     * that sets a key twice, purges or drops is never trusted, because it may change that state itself.
     */
    public boolean hasBases(LogEntry logEntry) {
        Set<Key> earlier = new HashSet<>();
        for (Mutation mutation : logEntry.mutations()) {
            boolean fits = switch (mutation) {
                case Mutation.SetState set -> earlier.add(set.key()) && hasBase(set);
                case Mutation.Purge purge -> false;
                case Mutation.DropPartition drop -> false;
                case Mutation.QuarantinePartition quarantine -> false;
                default -> true;
            };
            if (!fits) {
                return false;
            }
        }
        return true;
    }

    private boolean hasBase(Mutation.SetState set) {
        try {
            return !(set.delta() instanceof StateDelta delta)
                    || states.digest(set.partition(), set.key()) == delta.baseDigest();
        } catch (StoreBrokenException alreadyReported) {
            return false;
        }
    }

    /**
     * Applies a mutation from the log, which is durable. Always returns true, which tells recovery that it was applied.
     */
    boolean replay(Mutation mutation) {
        apply(LogEntry.of(List.of(mutation)), outcome -> {}).persisted(PersistCallback.Outcome.DURABLE);
        return true;
    }

    /**
     * Raises the promised fence. Readers see it at once, but a checkpoint may save it only after the returned callback
     * has learned that it is durable.
     */
    private PersistCallback promise(Mutation.PromiseFence promise, PersistCallback done) {
        // Backups older than the restore fence are refused, because they could bring deleted values back. An internal
        // purge removes nothing that a client wrote, so it leaves that fence alone: fences only rise, so NONE changes
        // nothing.
        PurgeFence restoreFence = promise.isInternal() ? PurgeFence.NONE : promise.fence();
        states.restoreFences().promise(promise.partition(), restoreFence);
        states.promisedFences().promise(promise.partition(), promise.fence());
        return outcome -> {
            if (outcome == PersistCallback.Outcome.DURABLE) {
                states.restoreFences().fsynced(promise.partition(), restoreFence);
                states.promisedFences().fsynced(promise.partition(), promise.fence());
            }
            done.persisted(outcome);
        };
    }

    /** Returns a callback that confirms the drop once it is durable, and then calls {@code done}. */
    private PersistCallback confirming(int partition, PartitionMemtable.Drop drop, PersistCallback done) {
        return outcome -> {
            if (outcome == PersistCallback.Outcome.DURABLE) {
                updater.confirm(partition, drop);
            }
            done.persisted(outcome);
        };
    }
}
