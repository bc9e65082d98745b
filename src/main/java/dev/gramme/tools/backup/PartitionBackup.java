package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.chain.ChainPolicy;
import dev.gramme.protocol.backup.chain.Increment;
import dev.gramme.protocol.backup.chain.StateIndex;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.tools.backup.BackupSource.UnavailableException;
import dev.gramme.tools.backup.chain.ChainWriter;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.DamageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Backs up one partition, so that its chain holds the merged states of all its owners.
 *
 * <ol>
 *   <li>Read the hints that any member stores for the partition. They come first, so that a hint that is delivered in
 *       the meantime is still found, at its owner.
 *   <li>Group the owners by the roots of their Merkle trees. Owners with the same root hold the same states, so only
 *       one of each group is read, or the next one if it fails.
 *   <li>If all owners agree, there are no hints, and the {@link PreviousBackup} has that root, reuse its files.
 *   <li>Otherwise fetch what has changed ({@link PartitionChanges}), and merge the
 *       states of each key ({@link OwnersMerge}). The owners themselves will converge to the same result, because
 *       merging is commutative, associative and idempotent.
 * </ol>
 *
 * <p>A large fetch needs a permit from a semaphore that all partitions share.
 */
final class PartitionBackup {
    /**
     * How often to read a partition while the read is <em>torn</em>: one node had purged tombstones that another still
     * had ({@link PageFences#isTorn}). If that persists, an owner may be running on an older copy of its disk.
     */
    static final int MAX_ATTEMPTS = 3;

    /** The index of a chain with more bytes of states needs a permit too, because it may take much memory. */
    private static final long LARGE_CHAIN_BYTES = 2 << 20;

    private final int partition;
    private final int partitions;
    private final Archive archive;
    private final PreviousBackup previous;
    private final List<BackupSource> members;
    private final boolean allMembers;
    private final Semaphore copies;
    private final BooleanSupplier hasFailed;
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, Long> created = new TreeMap<>();
    private boolean hintsMissing;
    private boolean ownerMissing;
    private boolean moved;
    private Permit permit = Permit.NONE;
    /** Whether the last read has left a chain that is due for a full copy. */
    private boolean isOvergrown;
    /**
     * The owners that have not failed, in groups of which only one must be read. {@link #fetch} removes failed owners
     * from these very lists, so that {@link #contributors} leaves them out.
     */
    private List<List<BackupSource>> groups = List.of();

    /**
     * Whether this holds a permit of {@link #copies}. The permit is kept until the end, so that no attempt waits twice.
     */
    private enum Permit {
        /** No permit has been needed so far. */
        NONE,
        /** A permit is needed, but none was free. */
        AWAITED,
        HELD
    }

    /**
     * The result of a partition's backup.
     *
     * @param file the manifest's entry; null if the partition is empty
     */
    record Result(BackupManifest.@Nullable File file) {}

    /**
     * @param previous the last backup in the same archive
     * @param members the members that answer
     * @param allMembers whether those are all members of the ring
     * @param copies has a permit for each whole partition that may be copied at the same time
     * @param hasFailed whether the whole backup has failed, so that a copy would be of no use
     */
    PartitionBackup(
            int partition,
            int partitions,
            Archive archive,
            PreviousBackup previous,
            List<BackupSource> members,
            boolean allMembers,
            Semaphore copies,
            BooleanSupplier hasFailed) {
        this.partition = partition;
        this.partitions = partitions;
        this.archive = archive;
        this.previous = previous;
        this.members = members;
        this.allMembers = allMembers;
        this.copies = copies;
        this.hasFailed = hasFailed;
    }

    /** Returns one line for each node that did not answer, with what may be missing as a result. */
    List<String> warnings() {
        return warnings;
    }

    /** Returns the sizes of all files that it has written, by their names. The result may not use them all. */
    Map<String, Long> created() {
        return created;
    }

    /**
     * Returns the fence for the manifest. It may be higher, which keeps the backup restorable for longer, if every
     * member delivered all it had.
     */
    private PurgeFence fence() {
        return fences().fence(allMembers && !hintsMissing && !ownerMissing);
    }

    private PageFences fences() {
        return members.stream().map(member -> member.fences(partition)).reduce(PageFences.NONE, PageFences::with);
    }

    /** Whether some hints for this partition could not be read. */
    boolean hintsMissing() {
        return hintsMissing;
    }

    /** Whether an owner did not deliver what it holds, and no other owner is known to have the same. */
    boolean ownerMissing() {
        return ownerMissing;
    }

    /** Whether an owner handed the partition off before it was read. Then the new owners have to be asked. */
    boolean isMoved() {
        return moved;
    }

    /**
     * Backs up the partition. Call {@link #releasePermit} afterwards, also after an exception.
     *
     * @return null if no owner could be read, or if the whole backup has failed
     */
    @Nullable
    Result run() throws IOException {
        Result result = read();
        if (isOvergrown) {
            result = read();
        }
        // A purge ended during the read. Read again, because this file could be restored only until the next purge.
        for (int again = 1; again < MAX_ATTEMPTS && result != null && fences().isTorn(); again++) {
            result = read();
        }
        return result;
    }

    /**
     * Lets another partition be copied. If this one has failed, make {@code hasFailed} return true first. Otherwise the
     * partition that gets the permit would begin a useless copy.
     */
    void releasePermit() {
        if (permit == Permit.HELD) {
            copies.release();
        }
    }

    /**
     * Reads the partition. If the copy has to wait for a permit, it starts over afterwards, because the wait may take
     * minutes and the hints and roots are outdated by then.
     */
    private @Nullable Result read() throws IOException {
        PreviousBackup.Base base = previous.of(partition);
        Result result = attempt(base);
        if (permit == Permit.AWAITED) {
            copies.acquireUninterruptibly();
            permit = Permit.HELD;
            warnings.clear();
            hintsMissing = false;
            ownerMissing = false;
            moved = false;
            result = hasFailed.getAsBoolean() ? null : attempt(base);
        }
        return result;
    }

    /**
     * Carries out the steps in the class comment once, without waiting for a permit.
     *
     * @return null if a permit is needed and none is free, in which case {@link #permit} is {@code AWAITED}; otherwise
     *     null means that no owner could be read, or that the whole backup has failed
     */
    private @Nullable Result attempt(PreviousBackup.Base base) throws IOException {

        members.forEach(member -> member.beginAttempt(partition));
        boolean mayBeHinted = members.stream().anyMatch(BackupSource::mayHaveHints);
        SortedMap<Key, VersionSet> hints = mayBeHinted ? hints() : new TreeMap<>();
        // Cached roots will do only without hints: with them, the roots must be read after the hints.
        Map<Long, List<BackupSource>> byRoot = owners(/* recent= */ !mayBeHinted);
        if (byRoot.size() > 1 && !mayBeHinted) {
            // Perhaps the owners differ only because a write came between their answers.
            members.forEach(member -> member.beginAttempt(partition));
            byRoot = owners(/* recent= */ false);
        }
        groups = groups(byRoot.values());
        if (byRoot.isEmpty()) {
            return null;
        }
        if (byRoot.size() == 1 && hints.isEmpty()) {
            Map.Entry<Long, List<BackupSource>> all =
                    byRoot.entrySet().iterator().next();
            // An empty partition has the root 0, and needs no file.
            if (all.getKey() == 0) {
                return new Result(null);
            }
            if (base.entry() instanceof BackupManifest.File last
                    && Long.toHexString(all.getKey()).equals(last.root())) {
                return result(last, ids(all.getValue()));
            }
        }
        return extend(base, byRoot.values(), hints);
    }

    /** Adds a file to the chain, or to a beginning of it. Returns null as {@link #attempt} does. */
    private @Nullable Result extend(
            PreviousBackup.Base base, Collection<List<BackupSource>> byRoot, SortedMap<Key, VersionSet> hints)
            throws IOException {
        if (base.chain().links().stream().anyMatch(link -> link.liveBytes() > LARGE_CHAIN_BYTES) && !tryPermit()) {
            return null;
        }
        StateIndex index;
        try {
            index = base.chain().index(bucket -> true);
        } catch (DamageException e) {
            return extend(previous.afterDamage(e), byRoot, hints);
        }
        if (!base.chain().repaired().isEmpty()) {
            return extend(previous.afterDamage(base.chain().repaired().getFirst()), byRoot, hints);
        }
        PartitionChanges changes = new PartitionChanges(partition, partitions, index, byRoot, hints.keySet());
        return (changes.isLarge() && !tryPermit()) || hasFailed.getAsBoolean() ? null : fetch(base, hints, changes);
    }

    private boolean tryPermit() {
        if (permit == Permit.NONE) {
            permit = copies.tryAcquire() ? Permit.HELD : Permit.AWAITED;
        }
        return permit == Permit.HELD;
    }

    /**
     * Returns the groups of which one owner each must be read. In a backup with {@code --consistent}, which reads from
     * snapshots, each owner is a group of its own, because owners that agree now may have differed when their snapshots
     * were taken.
     */
    private List<List<BackupSource>> groups(Collection<List<BackupSource>> byRoot) {
        if (members.stream().noneMatch(BackupSource::hasSnapshot)) {
            return new ArrayList<>(byRoot);
        }
        List<List<BackupSource>> singles = new ArrayList<>();
        byRoot.forEach(same -> same.forEach(owner -> singles.add(new ArrayList<>(List.of(owner)))));
        return singles;
    }

    /** Returns the owners whose states are in the result. */
    List<String> contributors() {
        return groups.stream().flatMap(same -> ids(same).stream()).toList();
    }

    /**
     * Groups the owners that answer by the roots of their trees.
     *
     * @param recent whether roots from a few seconds ago will do
     */
    private Map<Long, List<BackupSource>> owners(boolean recent) {
        List<BackupSource> owners =
                members.stream().filter(node -> node.owns(partition)).toList();
        Map<Long, List<BackupSource>> byRoot = new LinkedHashMap<>();
        for (int i = 0; i < owners.size(); i++) {
            // Starts with a different owner for each partition, to spread the load.
            BackupSource owner = owners.get((i + partition) % owners.size());
            try {
                long root = recent ? owner.recentRoot(partition, partitions) : owner.root(partition, partitions);
                byRoot.computeIfAbsent(root, first -> new ArrayList<>()).add(owner);
            } catch (UnavailableException e) {
                missing(e);
            }
        }
        return byRoot;
    }

    private static List<String> ids(List<BackupSource> sources) {
        return sources.stream().map(BackupSource::id).toList();
    }

    /** Notes a failed owner whose states no other owner is known to have. */
    private void missing(UnavailableException owner) {
        ownerMissing = true;
        failed(owner, "");
    }

    /** Adds a warning about a failed owner, ending with {@code then}. */
    private void failed(UnavailableException owner, String then) {
        moved |= owner.isNotOwner();
        warnings.add("partition " + partition + ": " + owner.getMessage() + then);
    }

    private SortedMap<Key, VersionSet> hints() {
        SortedMap<Key, VersionSet> hints = new TreeMap<>();
        for (BackupSource node : members) {
            if (node.mayHaveHints()) {
                try {
                    BackupPage page = node.hints(partition);
                    page.keyStates()
                            .forEach(hint -> hints.merge(hint.key(), hint.state(), VersionSet::mergeAndRemember));
                    if (!page.complete()) {
                        hintsMissing = true;
                        warnings.add("partition " + partition + ": " + node.id()
                                + " has more hints than one response can hold; the others are missing from"
                                + " this backup");
                    }
                } catch (UnavailableException e) {
                    hintsMissing = true;
                    warnings.add("partition " + partition + ": can't read the hints of " + e.getMessage());
                }
            }
        }
        return hints;
    }

    /** @param from the owners whose states the chain holds */
    private Result result(BackupManifest.File chain, List<String> from) {
        return new Result(chain.confirmed(fence().value(), from));
    }

    /**
     * Reads the first owner of each group, and writes the changes to a new file. If an owner fails halfway, the file is
     * begun again without that owner.
     *
     * @return null if all owners have failed
     */
    private @Nullable Result fetch(PreviousBackup.Base base, SortedMap<Key, VersionSet> hints, PartitionChanges changes)
            throws IOException {
        while (!groups.isEmpty()) {
            List<BackupSource> owners = groups.stream().map(List::getFirst).toList();
            OwnersMerge merge = new OwnersMerge(owners, hints);
            try (ChainWriter writer = new ChainWriter(archive, partition, base.chain())) {
                Increment.Result increment = changes.fetch(merge, writer, base.merges());
                return increment.states() == 0
                        ? new Result(null)
                        : result(finish(base, writer, increment), ids(owners));
            } catch (UnavailableException e) {
                groups.forEach(same -> same.remove(merge.lastAsked()));
                if (groups.removeIf(List::isEmpty)) {
                    missing(e);
                } else {
                    failed(e, "; reading another owner that has the same data");
                }
            }
        }
        return null;
    }

    private BackupManifest.File finish(PreviousBackup.Base base, ChainWriter writer, Increment.Result increment)
            throws IOException {
        if (base.entry() instanceof BackupManifest.File last
                && Long.toHexString(increment.root()).equals(last.root())) {
            return last;
        }
        BackupManifest.File entry = writer.finish(increment);
        created.put(entry.file(), writer.storedBytes());
        List<ChainPolicy.Link> links = new ArrayList<>(base.chain().links());
        links.add(increment.link());
        isOvergrown = ChainPolicy.isOvergrown(links);
        try {
            previous.save(entry, /* isFullCopy= */ links.size() == 1);
        } catch (IOException failure) {
            warnings.add("can't write a summary, so an interrupted backup would start over: " + failure);
        }
        return entry;
    }
}
