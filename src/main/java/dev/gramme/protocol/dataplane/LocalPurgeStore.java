package dev.gramme.protocol.dataplane;

import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.coordinator.dispatch.Coordinator;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.UnreadableException;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.reads.DiskReads;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import dev.gramme.protocol.drop.DropSweep;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.DotSource;
import dev.gramme.protocol.replica.Replica;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.protocol.tombstone.PurgeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the purge access to the store, the hints and the coordinator of one data plane.
 *
 * <p>A tombstone may go only when no older copy of its key can return. A node whose disk has missed a purge sets the
 * partition aside in quarantine, and marks it as incomplete until it has fetched it again from the other owners.
 *
 * <p>Besides delegating, this class decides which states are old enough to be purged: those that hold only tombstones
 * or expired values, and take part in no undecided write of a strong key or transaction.
 */
final class LocalPurgeStore implements PurgeStore {
    /** The least that an entry counts towards the size of a page. It is low, because candidates are only inspected. */
    private static final int MIN_ENTRY_BYTES = 128;

    private static final System.Logger LOG = System.getLogger(LocalPurgeStore.class.getName());

    private final Replica replica;
    private final ReplicaStore store;
    private final Hints hints;
    private final DotSource dots;
    private final Coordinator coordinator;
    private final IncompletePartitions incompletePartitions;
    private final BiPredicate<Key, VersionSet> isKept;
    private final OutdatedHints outdatedHints;
    private final DropSweep drops;

    /** @param isKept tells which states must stay, whatever their age */
    LocalPurgeStore(
            Replica replica,
            ReplicaStore store,
            Hints hints,
            DotSource dots,
            Coordinator coordinator,
            IncompletePartitions incompletePartitions,
            BiPredicate<Key, VersionSet> isKept,
            OutdatedHints outdatedHints,
            DropSweep drops) {
        this.replica = replica;
        this.store = store;
        this.hints = hints;
        this.dots = dots;
        this.coordinator = coordinator;
        this.incompletePartitions = incompletePartitions;
        this.isKept = isKept;
        this.outdatedHints = outdatedHints;
        this.drops = drops;
    }

    @Override
    public PurgeFence purgedFence(int partition) {
        return store.purgedFence(partition);
    }

    @Override
    public PurgeFence promisedFence(int partition) {
        return store.promisedFence(partition);
    }

    @Override
    public PurgeFence restoreFence(int partition) {
        return store.restoreFence(partition);
    }

    @Override
    public boolean hasOlderRequests(int partition, PurgeFence fence) {
        return coordinator.hasOlderRequests(partition, fence);
    }

    @Override
    public boolean keepsHints(int partition) {
        return hints.hasAny(partition);
    }

    @Override
    public boolean holds(int partition) {
        return store.holds(partition);
    }

    @Override
    public boolean isIncomplete(int partition) {
        // A lost partition counts too. It may need a backup, and a purge would make its backups too old to restore.
        return incompletePartitions.statusOf(partition) != ReplicaStatus.OK;
    }

    @Override
    public boolean isRebuildingDamage(int partition) {
        return incompletePartitions.isDamaged(partition) && incompletePartitions.isIncomplete(partition);
    }

    @Override
    public boolean isWritable() {
        // A purge frees space, so a full disk must take part.
        return store.takesDeletes();
    }

    @Override
    public void purgeableKeys(
            int partition,
            @Nullable Key after,
            int maxBytes,
            int maxKeys,
            long ageMillis,
            EventContext event,
            Consumer<@Nullable Page> then) {
        long wallMillis = event.now().confirmedMillis();
        DiskReads reads = event.out().reads();
        reads.readPage(
                partition,
                BackgroundWork.PURGES,
                () -> store.purgeCandidates(
                        partition,
                        after,
                        maxBytes,
                        Math.clamp(maxBytes / MIN_ENTRY_BYTES, 1, maxKeys),
                        wallMillis - ageMillis),
                event,
                (scanned, at) -> {
                    Page page = purgeable(scanned, wallMillis, ageMillis);
                    List<Key> keys = page == null
                            ? List.of()
                            : page.keys().stream().map(KeyDigest::key).toList();
                    // The purge goes on to check these keys on the loop, which must not wait for the disk then.
                    reads.load(BackgroundWork.PURGES, keys, at, loaded -> then.accept(page));
                },
                at -> purgeableKeys(partition, after, maxBytes, maxKeys, ageMillis, at, then));
    }

    /** Fetches the keys in one read, and then singly those that it has left out of memory. */
    @Override
    public void load(int partition, List<KeyDigest> keys, EventContext event, Consumer<EventContext> then) {
        List<Key> missing = keys.stream()
                .map(KeyDigest::key)
                .filter(key -> event.cluster().partitionOf(key) == partition && !store.isInMemory(partition, key))
                .toList();
        if (missing.isEmpty()) {
            then.accept(event);
            return;
        }
        DiskReads reads = event.out().reads();
        reads.readPage(
                partition,
                BackgroundWork.PURGES,
                () -> store.fetchAll(partition, missing),
                event,
                (keep, at) -> {
                    try {
                        keep.get().run();
                    } catch (UnreadableException alreadyReported) {
                        // The keys that can't be read are not confirmed.
                    }
                    reads.load(BackgroundWork.PURGES, missing, at, then);
                },
                at -> reads.load(BackgroundWork.PURGES, missing, at, then));
    }

    private @Nullable Page purgeable(Supplier<ReplicaStore.Candidates> scanned, long wallMillis, long ageMillis) {
        try {
            ReplicaStore.Candidates page = scanned.get();
            page.keep().run();
            return purgeable(page.entries(), page.last(), wallMillis, ageMillis);
        } catch (StoreBrokenException e) {
            // The store itself reports what is broken.
            return null;
        }
    }

    /**
     * Picks the purgeable keys among {@code entries}.
     *
     * @param last the key after which the next page begins; null if none follows
     */
    private Page purgeable(List<ReplicaStore.Entry> entries, @Nullable Key last, long wallMillis, long ageMillis) {
        List<KeyDigest> keys = new ArrayList<>();
        long latestMillis = 0;
        boolean isInternal = true;
        for (ReplicaStore.Entry entry : entries) {
            if (!isKept.test(entry.key(), entry.state()) && isPurgeable(entry.state(), wallMillis - ageMillis)) {
                keys.add(new KeyDigest(entry.key(), StateDigest.of(entry.state())));
                // The round chooses a fence that is later than this time.
                latestMillis = Math.max(latestMillis, Math.min(wallMillis, latestMillis(entry.state())));
                isInternal &= isInternal(entry);
            }
        }
        return new Page(keys, latestMillis, isInternal, last);
    }

    /**
     * Whether the key holds nothing that restoring a backup could bring back. Either restores leave the key out, or it
     * is a strong key that was never written, and only stores ballots. The hidden key with a transaction's outcome
     * counts too: it is restored, but only until it expires.
     */
    private static boolean isInternal(ReplicaStore.Entry entry) {
        return !BackupContents.isOfClient(entry.key())
                || entry.state().siblings().stream()
                        .allMatch(version -> version.dot().equals(Register.NEVER_WRITTEN));
    }

    @Override
    public boolean isPurgeable(int partition, KeyDigest key, long wallMillis, long ageMillis) {
        if (DropSweep.isMarker(key.key())) {
            return drops.hasSwept(partition, key);
        }
        try {
            VersionSet state = store.read(partition, key.key());
            return isPurgeable(state, wallMillis - ageMillis)
                    && !isKept.test(key.key(), state)
                    && StateDigest.of(state) == key.digest();
        } catch (StoreBrokenException e) {
            return false;
        }
    }

    @Override
    public boolean isDurable(Key key) {
        return replica.isOwnedStateDurable(key);
    }

    /**
     * Whether all versions were made before {@code millis}, and are deletes or had expired by then. The ballots of a
     * strong key must be as old.
     */
    private static boolean isPurgeable(VersionSet state, long millis) {
        for (Version version : state.siblings()) {
            boolean over = HybridLogicalClock.millis(version.time()) <= millis
                    && (version.content().tombstone() || hadExpired(version.content(), millis));
            if (!over) {
                return false;
            }
        }
        if (DocumentState.outlastsSiblings(state, millis)) {
            return false;
        }
        // If a strong key has accepted one ballot and promised a higher one, its tombstone may never have been decided,
        // and the proposal in progress may still replace it. So the key stays. A key that has accepted no ballot has
        // nothing to decide. It has a plain tombstone, or only a promise, which would otherwise stay forever.
        Register register = Register.of(state);
        boolean isDecided = register.isAtRest() || register.accepted().equals(Ballot.NONE);
        return !state.siblings().isEmpty() && isDecided && register.lock() == null && promisedMillis(state) <= millis;
    }

    /**
     * Unlike {@link Content#isExpired}, this does not take every stub for expired. A stub recognises retries of its
     * write, so it must stay until its expiry is old enough.
     */
    private static boolean hadExpired(Content content, long millis) {
        return content.expiresMillis() != 0 && content.expiresMillis() <= millis;
    }

    private static long latestMillis(VersionSet state) {
        return state.siblings().stream()
                .mapToLong(version -> HybridLogicalClock.millis(version.time()))
                .reduce(promisedMillis(state), Math::max);
    }

    /**
     * The time of the highest ballot that a strong key has promised. A purge forgets that promise, and owners then
     * refuse all ballots before the time of its fence instead, so the fence must be later than this.
     */
    private static long promisedMillis(VersionSet state) {
        return HybridLogicalClock.millis(Register.of(state).promised().time());
    }

    @Override
    public boolean prepareQuarantine(int partition) {
        try {
            incompletePartitions.markIncomplete(partition);
        } catch (RuntimeException notWritten) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "partition " + partition + " may hold deleted values, and can't be moved to quarantine now",
                    notWritten);
            return false;
        }
        // The quarantine takes away versions of this actor, and an actor may write only while it has them all.
        dots.renewActor();
        return true;
    }

    @Override
    public boolean hasUnappliedWrites() {
        return replica.stateView().hasJustWritten();
    }

    @Override
    public void forgetHintFences() {
        replica.forgetHintFences();
    }

    @Override
    public HintDrops hintDrops(int partition, PurgeFence fence) {
        HintDrops drops = outdatedHints.drops(partition, fence);
        // The dropped hints may have versions of the hint actor, which may write only while it has them all.
        if (!drops.mutations().isEmpty()) {
            dots.renewHintActor();
        }
        return drops;
    }
}
