package dev.gramme.tools.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.tools.backup.BackupSource.UnavailableException;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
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
 * Backs up one partition into one file, which holds the merged states of all its owners.
 *
 * <ol>
 *   <li>Read the hints that any member stores for the partition. They come first, so that a hint that is delivered in
 *       the meantime is still found, at its owner.
 *   <li>Group the owners by the roots of their Merkle trees. Owners with the same root hold the same states, so only
 *       one of each group is read, or the next one if it fails.
 *   <li>If all owners agree, there are no hints, and the {@link PreviousBackup} has that root, reuse its files.
 *   <li>Otherwise fetch the leaves that have changed ({@link PartitionChanges}), or the whole partition, and merge the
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
        Result result = attempt();
        if (permit == Permit.AWAITED) {
            copies.acquireUninterruptibly();
            permit = Permit.HELD;
            warnings.clear();
            hintsMissing = false;
            ownerMissing = false;
            moved = false;
            result = hasFailed.getAsBoolean() ? null : attempt();
        }
        return result;
    }

    /**
     * Carries out the steps in the class comment once, without waiting for a permit.
     *
     * @return null if a permit is needed and none is free, in which case {@link #permit} is {@code AWAITED}; otherwise
     *     null means that no owner could be read, or that the whole backup has failed
     */
    private @Nullable Result attempt() throws IOException {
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
            Result there = existing(all.getKey(), ids(all.getValue()));
            if (there != null) {
                return there;
            }
        }
        PartitionChanges changes =
                PartitionChanges.find(partition, partitions, previous, byRoot.values(), hints.keySet());
        // Null changes mean that the whole partition must be fetched.
        if ((changes == null || changes.isLarge()) && permit == Permit.NONE) {
            permit = copies.tryAcquire() ? Permit.HELD : Permit.AWAITED;
        }
        return permit == Permit.AWAITED || hasFailed.getAsBoolean() ? null : fetch(groups, hints, changes);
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

    /**
     * Looks for existing files that hold exactly what the owners do: those in the last manifest, or else the
     * partition's last whole file, which an interrupted backup may have written.
     *
     * @return null if there are none, so that states must be fetched
     */
    private @Nullable Result existing(long root, List<String> owners) {
        // The root of an empty partition, which needs no file.
        if (root == 0) {
            return new Result(null);
        }
        BackupManifest.File last = previous.of(partition);
        if (last != null && root == BackupFile.root(last)) {
            if (previous.isUnchanged(last)) {
                return result(last, owners, last.changes());
            }
            warnings.add("a file of partition " + partition + " in the last backup, " + last.file()
                    + " or the one with its changes, is damaged; fetching the partition again");
        }
        BackupFile.Facts whole = previous.summary(partition);
        return whole != null && whole.root() == root && previous.isUnchanged(whole.entry(partition))
                ? result(whole.entry(partition), owners, /* changes= */ null)
                : null;
    }

    /**
     * Returns a result that consists of a whole file, and perhaps a file of changes on top of it.
     *
     * @param from the owners whose states these files hold
     */
    private Result result(BackupManifest.File last, List<String> from, BackupManifest.@Nullable Changes changes) {
        return new Result(new BackupManifest.File(
                partition,
                last.file(),
                last.records(),
                last.bytes(),
                last.sha256(),
                last.root(),
                fence().value(),
                from,
                changes));
    }

    /**
     * Reads the first owner of each group, and writes their merged states to a new file. If an owner fails halfway, the
     * file is begun again without that owner.
     *
     * @param byRoot the owners in groups that hold the same; those that fail are removed
     * @param changes the only leaves to read; null for the whole partition
     * @return null if all owners have failed
     */
    private @Nullable Result fetch(
            Collection<List<BackupSource>> byRoot, SortedMap<Key, VersionSet> hints, @Nullable PartitionChanges changes)
            throws IOException {
        // An empty set stands for all leaves.
        BitSet wanted = changes == null ? new BitSet() : changes.leaves();
        while (!byRoot.isEmpty()) {
            List<BackupSource> owners = byRoot.stream().map(List::getFirst).toList();
            OwnersMerge merge = new OwnersMerge(owners, partition, wanted);
            try (BackupFileWriter writer = new BackupFileWriter(archive, partition, partitions, wanted)) {
                // The merge consumes its map of hints, and another round of this loop needs them again.
                merge.write(new TreeMap<>(hints), writer);
                if (changes == null && writer.isEmpty()) {
                    return new Result(null);
                }
                return written(writer.finish(), ids(owners), changes);
            } catch (UnavailableException e) {
                byRoot.forEach(same -> same.remove(merge.lastAsked()));
                if (byRoot.removeIf(List::isEmpty)) {
                    missing(e);
                } else {
                    failed(e, "; reading another owner that has the same data");
                }
            }
        }
        return null;
    }

    private Result written(BackupFile.Facts file, List<String> from, @Nullable PartitionChanges changes) {
        created.put(file.name(), file.bytes());
        if (changes != null) {
            return result(changes.before(), from, changes.written(file));
        }
        try {
            previous.save(partition, file);
        } catch (IOException failure) {
            warnings.add("can't write a summary, so the next backup will copy whole partitions: " + failure);
        }
        return result(file.entry(partition), from, /* changes= */ null);
    }
}
