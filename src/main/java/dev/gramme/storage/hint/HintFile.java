package dev.gramme.storage.hint;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.DamageConfirmation;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.file.BrokenFileException;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.RewriteRoom;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.file.StateKeys.HintId;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.file.StoreRewrite;
import dev.gramme.storage.memory.PackedMap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file of hints. A checkpoint moves recent hints here from memory, and creates the file when it is first needed. A
 * damaged file is quarantined, and replaced by an empty one. Read repair and anti-entropy make up for the lost hints,
 * except for writes that no owner has, and an index check makes up for the lost outbox.
 *
 * <p>The checkpoint file names this file's valid version, and a start after a crash opens that version. Any thread
 * may read; this object's lock guards opening, writing and closing.
 */
public final class HintFile {
    private static final int CACHE_MEGABYTES = 4;

    /** The map that holds the states. */
    public static final String ROWS = "records";

    private final StorageContext context;
    private final Path path;
    private final Consumer<String> onDamage;
    /**
     * Null while the file is closed. It is opened on demand, and closed after a failure so that a retry starts afresh.
     */
    private volatile @Nullable StateFile open;
    /** The valid version of the file; null if there is none, because the log has everything that is in the file. */
    private volatile StateFile.@Nullable FileVersion validVersion;

    /** The compaction in progress. */
    private @Nullable HintRewrite rewrite;
    /**
     * Lets checkpoints and the parts of a rewrite take turns. This object's lock, which is taken second, is not fair,
     * so with that alone a rewrite could take it again and again, and keep a checkpoint waiting.
     */
    private final Lock turns = new ReentrantLock(/* fair= */ true);

    private final RewriteRoom rewriteRoom = new RewriteRoom();
    private final AtomicBoolean wasLost = new AtomicBoolean();
    private volatile long liveBytes;
    private volatile long rows;

    /**
     * @param validVersion the version that counts, as the last checkpoint left it; null if there was none
     * @param onDamage receives a sentence if the file is missing, or after the damaged file was quarantined
     */
    public HintFile(StorageContext context, StateFile.@Nullable FileVersion validVersion, Consumer<String> onDamage)
            throws IOException {
        this.context = context;
        this.path = context.directory().hintsFile();
        this.onDamage = onDamage;
        Files.deleteIfExists(StoreRewrite.of(path));
        boolean isMissing = validVersion != null && Files.notExists(path);
        this.validVersion = isMissing ? null : validVersion;
        if (isMissing) {
            lost("the file " + path + " is missing");
        }
    }

    private void lost(String sentence) {
        wasLost.set(true);
        onDamage.accept(sentence);
    }

    /** Whether the file was found missing, or was quarantined, since the last call. Never waits. */
    boolean takeLoss() {
        return wasLost.getAndSet(false);
    }

    /** Returns null if the key has no hint, or if there is no usable file. */
    @Nullable
    VersionSet read(byte[] key) {
        return query(file -> file.read(key));
    }

    boolean contains(byte[] key) {
        return Boolean.TRUE.equals(query(file -> file.contains(key)));
    }

    /**
     * Adds up to {@code limit} hints that match {@code filter} to {@code into}: those of the owner and partition of
     * {@code start}, from there on.
     */
    void first(HintId start, int limit, Predicate<HintId> filter, List<HintId> into) {
        byte[] prefix = StateKeys.prefix(start.owner(), start.partition());
        byte[] from = StateKeys.of(start);
        List<HintId> read = query(file -> {
            List<HintId> found = new ArrayList<>();
            for (Iterator<byte[]> keys = file.keysFrom(from); found.size() < limit && keys.hasNext(); ) {
                byte[] key = keys.next();
                if (!IndexKeys.startsWith(key, prefix)) {
                    break;
                }
                HintId id = StateKeys.hint(key);
                if (filter.test(id)) {
                    found.add(id);
                }
            }
            return found;
        });
        if (read != null) {
            into.addAll(read);
        }
    }

    /**
     * Passes all hint ids to {@code each}.
     *
     * @param restart called before the first id, and again if the file must be read once more from its beginning
     * @return false if there is no file, or if it was damaged and quarantined, perhaps after {@code each} had some ids
     */
    boolean forEachId(Runnable restart, Consumer<HintId> each) {
        return Boolean.TRUE.equals(query(file -> {
            restart.run();
            file.keysFrom(new byte[0]).forEachRemaining(key -> each.accept(StateKeys.hint(key)));
            return true;
        }));
    }

    /**
     * Runs a query on the file. If the query fails, opens the file again and repeats it.
     *
     * @return null if there is no file, or if it was damaged and quarantined
     * @throws StoreBrokenException while the file is unavailable
     */
    private <T> @Nullable T query(Function<StateFile, @Nullable T> query) {
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; ; attempt++) {
            StateFile file = existing();
            if (file == null) {
                return null;
            }
            try {
                T answer = file.reading(() -> query.apply(file));
                context.unavailableFiles().used(path);
                return answer;
            } catch (RuntimeException failure) {
                if (confirmation.isConfirmedBy(failure)
                        && quarantine(file, new BrokenFileException(path, "can't be read: " + failure, failure))) {
                    return null;
                }
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw context.unavailableFiles().report(path, failure);
                }
                close(file);
            }
        }
    }

    private synchronized void close(StateFile file) {
        if (open == file) {
            open = null;
            file.abandon();
        }
    }

    /**
     * Returns false if {@code file} was not open any more: then another thread had closed it, which explains the
     * failure.
     */
    private synchronized boolean quarantine(StateFile file, StoreBrokenException broken) {
        if (open != file) {
            return false;
        }
        quarantine(broken);
        return true;
    }

    /** Returns the file, opened if necessary; null if it has no valid version. */
    private @Nullable StateFile existing() {
        StateFile file = open;
        if (file != null) {
            return file;
        }
        synchronized (this) {
            return validVersion != null ? openNow() : null;
        }
    }

    /**
     * Returns the open file. It creates an empty one if there is no valid version, or if the old one proves damaged.
     */
    private synchronized StateFile openNow() {
        StateFile file = open;
        DamageConfirmation confirmation = new DamageConfirmation();
        for (int attempt = 1; file == null; attempt++) {
            try {
                file = openWhole();
            } catch (StoreBrokenException broken) {
                if (attempt == DamageConfirmation.ATTEMPTS) {
                    throw context.unavailableFiles().report(path, broken);
                }
                if (confirmation.isConfirmedBy(broken)) {
                    quarantine(broken);
                }
            }
        }
        if (open != file) {
            open = file;
            measure(file);
        }
        return file;
    }

    /** @throws StoreBrokenException if the file can't be opened, has lost its end, or has a wrong pointer */
    private StateFile openWhole() {
        try {
            context.directory().requireMounted();
        } catch (IOException vanished) {
            throw new BrokenFileException(path, "can't be opened", vanished);
        }
        StateFile.FileVersion expected = validVersion;
        if (expected == null) {
            return openNew();
        }
        StateFile file = open(expected);
        StateFile.FileVersion found = file.fileVersion();
        if (found.isShorterThan(expected)) {
            file.abandon();
            throw new StoreBrokenException("the file " + path + " has lost its end: it has " + found
                    + ", and should have at least " + expected);
        }
        try {
            file.checkPointers();
        } catch (StoreBrokenException broken) {
            file.abandon();
            throw broken;
        }
        if (!found.equals(expected)) {
            // The file is newer than expected: a rewrite has taken its place, or its version was not known. That
            // version may not be fsynced, so fsync it before it counts.
            file.fsync();
            validVersion = found;
        }
        return file;
    }

    private StateFile openNew() {
        try {
            // A file without a valid version may be left from a crash.
            context.disk().delete(path);
        } catch (IOException failure) {
            throw new StoreBrokenException(path + " could not be replaced: " + failure, failure);
        }
        return open(StateFile.FileVersion.UNKNOWN);
    }

    private StateFile open(StateFile.FileVersion version) {
        return StateFile.open(path, context.disk().storeName(path), version, CACHE_MEGABYTES, ROWS, context.buffers());
    }

    /** The valid version; null if there is none. */
    public StateFile.@Nullable FileVersion fileVersion() {
        return validVersion;
    }

    /** Runs {@code action} while nothing else changes the file. */
    public synchronized <T> @Nullable T exclusively(Supplier<@Nullable T> action) {
        return action.get();
    }

    /**
     * Pins the last commit, for the scrub. Returns null if there is none, or if another program has deleted or replaced
     * the file: the scrub opens it by its path, and would take that for damage although the file is about to be
     * restored.
     */
    public synchronized @Nullable PinnedVersion pin() {
        StateFile file = existing();
        if (file == null || validVersion == null || file.held().hasLostName()) {
            return null;
        }
        return new PinnedVersion(
                file.fileVersion(),
                file::writtenBytes,
                () -> open == file,
                broken -> quarantine(file, broken),
                file.pin());
    }

    /**
     * Moves the damaged file to the quarantine.
     *
     * @throws StoreBrokenException if it can't be moved. Then it stays
     */
    public synchronized void quarantine(StoreBrokenException broken) {
        close();
        String outcome;
        try {
            context.directory().requireMounted();
            outcome = Disk.exists(path)
                    ? "kept as " + context.directory().quarantine().move(path)
                    : "missing";
        } catch (IOException failure) {
            throw context.unavailableFiles().report(path, failure);
        }
        validVersion = null;
        liveBytes = 0;
        rows = 0;
        context.unavailableFiles().forget(path);
        lost(broken.getMessage() + " (the file is " + outcome + ")");
    }

    /** Writes these changes to the file, and fsyncs them. */
    void write(Iterable<PackedMap.Entry> changes) {
        turns.lock();
        try {
            writeNow(changes);
        } finally {
            turns.unlock();
        }
    }

    private synchronized void writeNow(Iterable<PackedMap.Entry> changes) {
        StateFile file = openNow();
        boolean stored = false;
        try {
            for (PackedMap.Entry change : changes) {
                MemtableEntry hint = new MemtableEntry(change.value());
                file.put(change.key(), hint);
                if (rewrite != null) {
                    rewrite.changed(change.key(), hint);
                }
            }
            // Keeps the commit from overwriting the version that the checkpoint file names. The hint file's number
            // there follows those of the partitions.
            context.checkpointed().beforeCommit(context.partitions(), file);
            validVersion = file.commit();
            measure(file);
            if (rewrite != null) {
                rewrite.committed();
            }
            context.unavailableFiles().used(path);
            stored = true;
        } finally {
            // The store may hold uncommitted changes, or a commit whose fsync has failed. Close it, so that the next
            // use opens the valid version again.
            if (!stored) {
                open = null;
                file.abandon();
            }
        }
    }

    private void measure(StateFile file) {
        liveBytes = file.liveBytes();
        rows = file.fileVersion().rows();
    }

    /** Estimates the file's size at the last checkpoint, without what was replaced. From any thread. */
    public long liveBytes() {
        return liveBytes;
    }

    /** How many hints the file had at the last checkpoint. From any thread. */
    long rows() {
        return rows;
    }

    /** Whether the file is open, and {@code times} as large as its live data. It waits for a write in progress. */
    public synchronized boolean isWorthCompacting(double times) {
        StateFile file = open;
        return file != null && rewrite == null && StoreRewrite.isWorthwhile(file.bytes(), liveBytes, times);
    }

    /**
     * Rewrites the file without its obsolete pages. Checkpoints wait for one part of the rewrite at most. Returns
     * false if the file is closed, before or meanwhile, or if {@code pace} gave up. One thread at a time may call this.
     */
    @SuppressWarnings("try") // The blocks only need to be held.
    public boolean compact(StoreRewrite.Pace pace) throws IOException {
        StateFile file = open;
        if (file == null) {
            return false;
        }
        try (Closeable blocks = StoreRewrite.holdBlocks(path);
                HintRewrite begun = new HintRewrite(file, context)) {
            setRewrite(begun);
            rewriteRoom.reserve(begun.path(), liveBytes);
            try {
                return rewriteAndReplace(file, begun, pace);
            } finally {
                rewriteRoom.release();
                setRewrite(null);
            }
        }
    }

    /** Opens the file for a rewrite. Returns false if it has no valid version, and deletes what a crash has left. */
    public synchronized boolean openOrDelete() throws IOException {
        if (existing() != null) {
            return true;
        }
        if (Disk.exists(path)) {
            context.disk().delete(path);
        }
        return false;
    }

    public RewriteRoom.Use rewriteRoom() {
        return rewriteRoom.measure();
    }

    private synchronized void setRewrite(@Nullable HintRewrite running) {
        rewrite = running;
    }

    private boolean rewriteAndReplace(StateFile file, HintRewrite running, StoreRewrite.Pace pace) throws IOException {
        long bytes;
        do {
            turns.lock();
            try {
                synchronized (this) {
                    // A failed write closes the file, and may have left its changes in the new file.
                    if (open != file) {
                        return false;
                    }
                    bytes = running.rewritePart();
                    if (running.isComplete()) {
                        replace(file, running);
                        return true;
                    }
                }
            } finally {
                turns.unlock();
            }
        } while (pace.goesOn(bytes));
        return false;
    }

    private void replace(StateFile file, HintRewrite complete) throws IOException {
        context.checkpointed().beforeReplacement();
        StateFile.FileVersion copied = complete.finish();
        rewrite = null;
        rewriteRoom.release();
        close(file);
        context.disk().replace(complete.path(), path);
        // A power failure could still undo the rename. Make it durable before a checkpoint file can name the new file's
        // version.
        context.disk().fsyncDirectory(context.directory().root());
        validVersion = copied;
    }

    /**
     * Returns whether another program has deleted or replaced the open file, so that it must be {@linkplain #restore
     * restored}. If it is closed or truncated, nothing can be restored, and it is opened instead, which reports any
     * loss as damage.
     */
    public boolean check() throws IOException {
        // Without the lock, a commit or a rename by this node may look like a loss. So a suspicion is confirmed under
        // it.
        if (open instanceof StateFile seen && seen.held().isIntact()) {
            return false;
        }
        synchronized (this) {
            if (open instanceof StateFile file && !file.held().isIntact()) {
                if (!file.held().hasName()) {
                    return true;
                }
                close(file);
            }
        }
        // The empty query opens the file. One with a read error is left to the retries, which back off.
        if (!context.unavailableFiles().hasReadError(path)) {
            query(file -> null);
        }
        return false;
    }

    /** Copies the open file back, if another program has deleted or replaced it. */
    public synchronized void restore() throws IOException {
        if (open instanceof StateFile file && !file.held().hasName()) {
            file.held().copyBack(context.directory(), context.disk());
            close(file);
            existing();
        }
    }

    /** Closes the file, discarding uncommitted changes. */
    public synchronized void close() {
        StateFile file = open;
        if (file != null) {
            close(file);
        }
    }
}
