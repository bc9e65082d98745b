package dev.gramme.storage.directory;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.core.replica.IncompletePartitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the file {@code lacking}, which lists the incomplete partitions. In a new directory that is all of them. Each
 * loss gets a new number, so that a rebuild that began before a second loss can't mark the partition complete. These
 * numbers are not saved.
 *
 * <p>A partition is in the file before a reader can notice that something is missing. When it is complete again, the
 * next checkpoint takes it out of the file; a crash before that makes it incomplete once more.
 */
public final class IncompletePartitionsFile implements IncompletePartitions {
    private static final System.Logger LOG = System.getLogger(IncompletePartitionsFile.class.getName());
    public static final String NAME = "lacking";
    private static final int FORMAT = 3;

    private final SmallFile file;
    /** By partition, the number of its last loss; {@link #NONE} if it is complete. */
    private final AtomicLongArray losses;
    /**
     * Partitions that were rebuilt, each with the number of its loss, until a checkpoint has fsynced them. The file
     * still lists them.
     */
    private final ConcurrentMap<Integer, Long> rebuilt = new ConcurrentHashMap<>();
    /** See {@link #isAwaited}. */
    private final Set<Integer> awaited = ConcurrentHashMap.newKeySet();

    private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();
    /**
     * The damaged partitions in the file; null after a failed write, which may have left the old file or the new one.
     */
    private @Nullable Set<Integer> writtenDamaged;

    /** Partitions that the file on the disk lists for certain. Marking them incomplete again needs no write. */
    private final BitSet certainlyListed = new BitSet();

    /** A rebuild counts only if it used this epoch or a later one, because earlier ones may name other owners. */
    private volatile long firstRebuildEpoch;

    /**
     * The partitions that were intact until the data directory was copied, as when a node moves to another machine, and
     * have had no loss since. Two such replicas together count as intact, or a cluster whose nodes have all moved would
     * have no intact replica left.
     */
    private final Set<Integer> copied = ConcurrentHashMap.newKeySet();

    private volatile IntConsumer onComplete = partition -> {};
    /**
     * Whether this node held data when it entered a ring anew, as after it was rolled back or removed.
     * It may be the only one with some of those writes, so it hands each partition to its owners before dropping it.
     */
    private volatile boolean hasRejoined;

    private long lastLoss;

    private IncompletePartitionsFile(Path file, int partitions, BitSet incomplete, BitSet damagedOnDisk) {
        this.file = new SmallFile(file);
        damagedOnDisk.stream().forEach(damaged::add);
        this.writtenDamaged = Set.copyOf(damaged);
        this.losses = new AtomicLongArray(partitions);
        certainlyListed.or(incomplete);
        incomplete.stream().forEach(partition -> losses.set(partition, ++lastLoss));
        incomplete.stream().forEach(awaited::add);
    }

    private static BitSet all(int partitions) {
        BitSet all = new BitSet();
        all.set(0, partitions);
        return all;
    }

    /** @throws DamagedFileException if it is damaged or missing: then nobody knows which partitions are incomplete */
    public static IncompletePartitionsFile read(Path root, int partitions) throws IOException {
        Path file = root.resolve(NAME);
        return AtomicFile.decode(
                file,
                /* ifMissing= */ null,
                FORMAT,
                in -> {
                    BitSet incomplete = readPartitions(in, partitions);
                    BitSet damaged = readPartitions(in, partitions);
                    IncompletePartitionsFile found =
                            new IncompletePartitionsFile(file, partitions, incomplete, damaged);
                    readPartitions(in, partitions).stream().forEach(found.copied::add);
                    found.hasRejoined = in.remaining() > 0 && in.u8("whether the node has rejoined") != 0;
                    in.end("the file " + file);
                    return found;
                });
    }

    private static BitSet readPartitions(ByteReader in, int partitions) {
        BitSet listed = new BitSet();
        int count = in.items("partitions", /* leastBytesEach= */ 1);
        for (int i = 0; i < count; i++) {
            listed.set(in.count("a partition", partitions - 1));
        }
        return listed;
    }

    /** Creates a file that lists every partition, in place of one that may be there, whose damage flags it keeps. */
    public static IncompletePartitionsFile createWithAll(Path root, int partitions) throws IOException {
        return createWithAll(root, partitions, /* isCopy= */ false);
    }

    /** The same for a copied directory. It remembers which partitions {@linkplain #isOnlyCopied were intact}. */
    static void markAllCopied(Path root, int partitions) throws IOException {
        createWithAll(root, partitions, /* isCopy= */ true);
    }

    private static IncompletePartitionsFile createWithAll(Path root, int partitions, boolean isCopy)
            throws IOException {
        IncompletePartitionsFile created =
                new IncompletePartitionsFile(root.resolve(NAME), partitions, all(partitions), new BitSet());
        try {
            IncompletePartitionsFile before = read(root, partitions);
            created.damaged.addAll(before.damaged);
            created.hasRejoined = before.hasRejoined;
            all(partitions).stream()
                    .filter(partition -> isCopy && (!before.isIncomplete(partition) || before.isOnlyCopied(partition)))
                    .forEach(created.copied::add);
        } catch (DamagedFileException noneToKeep) {
            // The old file is missing or damaged, so it has no damage flags to keep. The other owners know whether a
            // partition is lost, and tell this node at the end of its rebuild.
        }
        created.rewrite();
        return created;
    }

    static void write(SmallFile file, BitSet incomplete, Set<Integer> damaged, Set<Integer> copied, boolean hasRejoined)
            throws IOException {
        ByteWriter out = new ByteWriter(8 + 2 * incomplete.cardinality());
        out.u8(FORMAT).count(incomplete.cardinality());
        incomplete.stream().forEach(out::count);
        out.count(damaged.size());
        damaged.stream().sorted().forEach(out::count);
        out.list(copied.stream().filter(incomplete::get).sorted().toList(), out::count);
        // The flag is optional: a file that ends before it means false.
        if (hasRejoined) {
            out.u8(1);
        }
        file.write(out.toBytes().array());
    }

    @Override
    public boolean hasRejoined() {
        return hasRejoined;
    }

    @Override
    public long lossOf(int partition) {
        return losses.get(partition);
    }

    /**
     * Whether the partition has been incomplete ever since the node started, or since all were marked at once. The node
     * is not ready until these are rebuilt. A single file that is damaged later does not affect its readiness.
     */
    public boolean isAwaited(int partition) {
        return awaited.contains(partition) && isIncomplete(partition);
    }

    /** Any thread may call this, and must do so before it takes data away from readers. */
    @Override
    public synchronized void markIncomplete(int partition) {
        BitSet incomplete = new BitSet();
        incomplete.set(partition);
        markIncomplete(incomplete);
    }

    /** Like {@link #markIncomplete(int)}, for a loss that is certain. */
    public synchronized void markDamaged(int partition) {
        damaged.add(partition);
        markIncomplete(partition);
    }

    /** Like {@link #markAllIncomplete()}, when it is certain that some partitions have lost something. */
    public synchronized void markAllDamaged() {
        all(losses.length()).stream().forEach(damaged::add);
        markAllIncomplete();
    }

    @Override
    public boolean isOnlyCopied(int partition) {
        return isIncomplete(partition) && copied.contains(partition) && !isDamaged(partition);
    }

    @Override
    public boolean isDamaged(int partition) {
        return !damaged.isEmpty() && damaged.contains(partition);
    }

    @Override
    public synchronized void setDamaged(int partition, long loss, boolean isDamaged) {
        // There was another loss since the caller looked, so its conclusion is outdated.
        if (lossOf(partition) != loss) {
            return;
        }
        boolean isChanged = isDamaged ? damaged.add(partition) : damaged.remove(partition);
        // If a rebuild clears the damage flag, the partition is still incomplete. The flag can then leave the file
        // later, together with the partition, which saves an fsync for each.
        boolean mustWrite = isDamaged ? hasUnwrittenDamage() : isChanged && loss == NONE;
        if (mustWrite) {
            try {
                rewrite();
            } catch (IOException failure) {
                damaged.add(partition);
                // The file may still have the flag, so the partition stays damaged even if this call was to clear it.
                throw new UncheckedIOException(file + " could not be written", failure);
            }
        }
    }

    private boolean hasUnwrittenDamage() {
        return !damaged.isEmpty() && (writtenDamaged == null || !writtenDamaged.containsAll(damaged));
    }

    /** Marks every partition incomplete, when it is unknown which ones have lost something. */
    public synchronized void markAllIncomplete() {
        BitSet all = all(losses.length());
        try {
            markIncomplete(all);
        } finally {
            // Afterwards, so that a rebuild that ends at this moment does not take its partition out again.
            all.stream().forEach(awaited::add);
        }
    }

    @Override
    public synchronized void markAllIncomplete(long epoch) {
        firstRebuildEpoch = epoch;
        markAllIncomplete();
    }

    /**
     * Call this when the node learns of a ring in which it is already a member. If it holds data, it may have accepted
     * writes on its own, and this sets {@link #hasRejoined}. The following {@link #markAllIncomplete} writes that.
     */
    public synchronized void rejoins(IntPredicate holds) {
        if (all(losses.length()).stream().anyMatch(holds)) {
            hasRejoined = true;
            // If the file listed all partitions already, markAllIncomplete would skip the write, and the flag with it.
            certainlyListed.clear();
        }
    }

    private void markIncomplete(BitSet more) {
        more.stream().forEach(partition -> {
            // This is a real loss. The file still says that the partition was only copied, so force a write.
            if (copied.remove(partition)) {
                certainlyListed.clear(partition);
            }
        });
        more.stream().forEach(partition -> losses.set(partition, ++lastLoss));
        BitSet unwritten = (BitSet) more.clone();
        unwritten.andNot(certainlyListed);
        if (!unwritten.isEmpty() || hasUnwrittenDamage()) {
            try {
                rewrite();
            } catch (IOException failure) {
                throw new UncheckedIOException(file + " could not be written, so no data was removed", failure);
            }
        }
    }

    public SmallFile file() {
        return file;
    }

    /** Writes the file again, from memory. */
    public synchronized void rewrite() throws IOException {
        BitSet incomplete = toWrite();
        // If the write fails, the file may be the old one or the new one. Only what both list is certain.
        certainlyListed.and(incomplete);
        writtenDamaged = null;
        write(file, incomplete, damaged, copied, hasRejoined);
        writtenDamaged = Set.copyOf(damaged);
        certainlyListed.or(incomplete);
    }

    private BitSet toWrite() {
        BitSet incomplete = new BitSet();
        for (int partition = 0; partition < losses.length(); partition++) {
            incomplete.set(partition, losses.get(partition) != NONE || rebuilt.containsKey(partition));
        }
        return incomplete;
    }

    @Override
    public void markComplete(int partition, long loss, long epoch) {
        if (epoch >= firstRebuildEpoch && losses.get(partition) == loss) {
            // First, so that a concurrent rewrite still lists the partition. The loss is cleared only if no new one
            // came.
            rebuilt.put(partition, loss);
            awaited.remove(partition);
            losses.compareAndSet(partition, loss, NONE);
            onComplete.accept(partition);
        }
    }

    /** Sets who is told, on a data loop, of each partition that becomes complete. */
    public void onComplete(IntConsumer listener) {
        onComplete = listener;
    }

    /** Whether a checkpoint would take partitions out of the file. */
    public boolean awaitsCheckpoint() {
        return !rebuilt.isEmpty();
    }

    /** The partitions that a checkpoint which begins now takes out of the file, for {@link #checkpointed}. */
    public Map<Integer, Long> rebuilt() {
        return Map.copyOf(rebuilt);
    }

    /**
     * Takes rebuilt partitions out of the file, after a checkpoint has fsynced everything that was in memory when it
     * began. Before that a crash could take some of it away again: readers, and the comparison with other owners, also
     * see writes that the log has not fsynced.
     *
     * @param before {@link #rebuilt} when the checkpoint began
     */
    public void checkpointed(Map<Integer, Long> before) {
        before.forEach(rebuilt::remove);
        try {
            rewriteIfChanged();
        } catch (IOException failure) {
            // The file lists too much. After a crash these partitions are compared once more, which is harmless.
            LOG.log(System.Logger.Level.WARNING, "The file " + file + " could not be updated", failure);
        }
    }

    /** Writes the file if it is not up to date. */
    public synchronized void rewriteIfChanged() throws IOException {
        if (!toWrite().equals(certainlyListed) || !damaged.equals(writtenDamaged)) {
            rewrite();
        }
    }
}
