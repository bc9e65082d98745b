package dev.gramme.storage.file;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.directory.StoreFailure;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/**
 * One H2 MVStore file, which is opened at a known version and written only by explicit commits. One thread writes, and
 * many may read meanwhile.
 *
 * <p>It has two uses. The hints are checksummed states in its own B-tree ({@link #read}, {@link #put}). Partitions
 * leave that B-tree empty, and keep their SSTables in further maps of the same file ({@link #pagedMap}).
 *
 * <p>Each commit makes a new <em>version</em> and leaves obsolete pages behind. To free their space, the file is
 * <em>rewritten</em> with only its live data. The new file's version numbers continue those of the original.
 */
public final class StateFile {
    /** States of this size and above are stored apart. */
    static final int LARGE_BYTES = 4 << 10;

    /**
     * A page that takes more memory is split if it has several entries. Changing a state rewrites a page of the file,
     * so pages are small; with still smaller ones scans would slow down, and puts would cost hardly fewer bytes.
     */
    static final int PAGE_BYTES = 1 << 10;

    private final Path file;
    private final MVStore store;
    private final WriteBuffers buffers;
    private final StateMap rows;
    private final LargeStates largeStates;
    /** Null if the file is open only for reading. */
    private final @Nullable HeldFile held;

    /** The version of the file that this one has replaced; 0 if there was none. */
    private volatile int copiedVersion;

    private StateFile(Path file, MVStore store, String map, WriteBuffers buffers, @Nullable HeldFile held) {
        this.held = held;
        this.file = file;
        this.store = store;
        this.buffers = buffers;
        this.largeStates = new LargeStates(map("big"));
        this.rows = new StateMap(file, map(map), largeStates);

        this.copiedVersion = store.getStoreVersion();
    }

    /**
     * A version of a file, as its last commit left it. A later opening goes back to it, and notices if the file's end
     * is missing.
     *
     * @param version grows with each commit, and when the file is compacted
     * @param rows how many states the file's own B-tree has; 0 in a file of SSTables
     * @param block where in the file the version begins; 0 if that is not known
     */
    public record FileVersion(long version, long rows, long block) {
        /** Stands for the newest version, if no checkpoint file tells which one is valid. */
        public static final FileVersion UNKNOWN = new FileVersion(/* version= */ 0, /* rows= */ 0, /* block= */ 0);

        /**
         * Whether the file has lost something since it was at {@code least}. A later version is no loss: it was
         * committed after {@code least} was noted. The same version with other rows is one, because damage to MVStore's
         * own metadata can make the B-tree seem empty or older.
         */
        public boolean isShorterThan(FileVersion least) {
            return version < least.version || (version == least.version && rows != least.rows);
        }
    }

    /**
     * Opens the file at a version, without what was written later. If the file does not have that version, opens the
     * newest that there is: a rewrite may have taken the file's place since, or the file is damaged. Nobody knows then
     * whether that was fsynced.
     *
     * @param name by which H2 opens {@code file}
     * @param version {@link FileVersion#UNKNOWN} to open the newest one, or to create the file
     * @param cacheMegabytes for pages; 0 for no cache
     * @param map the name of the map that holds the states
     * @throws StoreBrokenException if it can't be opened
     */
    public static StateFile open(
            Path file, String name, FileVersion version, int cacheMegabytes, String map, WriteBuffers buffers) {
        return open(file, name, version, cacheMegabytes, PAGE_BYTES, map, buffers);
    }

    /** @param pageBytes a larger page is split */
    public static StateFile open(
            Path file,
            String name,
            FileVersion version,
            int cacheMegabytes,
            int pageBytes,
            String map,
            WriteBuffers buffers) {
        long versionAtBlock = Long.MIN_VALUE;
        if (version.block() > 0) {
            try {
                StateFile opened = open(file, name, version.block(), cacheMegabytes, pageBytes, map, buffers);
                if (opened.fileVersion().equals(version)) {
                    return opened;
                }
                versionAtBlock = opened.fileVersion().version();
                opened.abandon();
            } catch (StoreBrokenException foreign) {
                if (StoreFailure.of(foreign) != StoreFailure.DAMAGED) {
                    throw foreign;
                }
                // The bytes at that block are wrong, but a rewrite may have replaced the file since the version was
                // noted. Open the newest version instead. If the file is damaged, that shows again.
            }
        }
        StateFile found = open(file, name, /* block= */ 0, cacheMegabytes, pageBytes, map, buffers);
        // The search has missed a later commit, which it never does in a fresh rewrite. Damage may have raised the
        // numbers of all versions, so that this older one would pass for a rewrite.
        if (versionAtBlock >= version.version() && found.fileVersion().version() < versionAtBlock) {
            found.abandon();
            throw new BrokenFileException(file, "does not have " + version + ", and its newest version is unknown");
        }
        return found;
    }

    private static StateFile open(
            Path file, String name, long block, int cacheMegabytes, int pageBytes, String map, WriteBuffers buffers) {
        MVStore store = null;
        try {
            store = WritableStoreFile.open(name, block, cacheMegabytes, pageBytes, buffers);
            store.setVersionsToKeep(0);
            return new StateFile(file, store, map, buffers, new HeldFile(file, (StoreFile) store.getFileStore()));
        } catch (IOException | RuntimeException | OutOfMemoryError damaged) {
            if (store != null) {
                store.closeImmediately();
            }
            throw new BrokenFileException(file, "can't be opened: " + damaged.getMessage(), damaged);
        }
    }

    /**
     * Opens a file a second time, to read it from the disk. Nothing may commit to it meanwhile, unless the version is
     * pinned. {@link #abandon} closes it.
     *
     * @return null if nothing was ever committed to it
     * @throws StoreBrokenException if it can't be opened
     */
    public static @Nullable StateFile openReadOnly(Path file, ReadOnlyStoreFile bytes, String map) {
        try {
            MVStore store = bytes.openStore();
            return store.hasMap(map) ? new StateFile(file, store, map, new WriteBuffers(), /* held= */ null) : null;
        } catch (RuntimeException damaged) {
            throw new BrokenFileException(file, "can't be opened: " + damaged.getMessage(), damaged);
        }
    }

    /**
     * Runs a query that reads several pages. Commits of other threads do not overwrite them meanwhile: MVStore reuses
     * the room of old pages unless a reader has registered.
     */
    public <T> @Nullable T reading(Supplier<@Nullable T> query) {
        Runnable unpin = pin();
        try {
            return query.get();
        } finally {
            unpin.run();
        }
    }

    /** Protects the pages of the current version, until the result is run. */
    public Runnable pin() {
        MVStore.TxCounter version = store.registerVersionUsage();
        return () -> store.deregisterVersionUsage(version);
    }

    /**
     * Runs a read of the file's maps, and turns any failure into a {@link StoreBrokenException} that names the file.
     */
    public <T> T checked(Supplier<T> read) {
        try {
            return read.get();
        } catch (StoreBrokenException named) {
            throw named;
        } catch (RuntimeException failure) {
            // A store that is being closed fails in ways that look like damage.
            throw store.isClosed()
                    ? closed()
                    : new BrokenFileException(file, "can't be read: " + failure.getMessage(), failure);
        }
    }

    /** The failure for a thread whose file another thread has closed. */
    public StoreBrokenException closed() {
        return new BrokenFileException(file, "was closed", new ClosedChannelException());
    }

    /** The file must be open for writing. */
    public void cacheInnerPagesIn(InnerPageCache cache) {
        ((WritableStoreFile) store.getFileStore()).cacheInnerPagesIn(cache);
    }

    /** Sets how long MVStore keeps pages that nothing needs any more. */
    public void keepOldPages(int millis) {
        store.setRetentionTime(millis);
    }

    public boolean hasMap(String name) {
        return store.hasMap(name);
    }

    /** The map of that name, which is created if it does not exist. */
    public MVMap<byte[], byte[]> map(String name) {
        return map(store, name);
    }

    /** The same for a map that has a page for each value. */
    public MVMap<byte[], byte[]> pagedMap(String name) {
        return store.openMap(
                name,
                new MVMap.Builder<byte[], byte[]>()
                        .keyType(ByteArrayType.PAGE_KEYS)
                        .valueType(ByteArrayType.PAGES));
    }

    public void removePagedMap(String name) {
        store.removeMap(pagedMap(name));
    }

    public Set<String> mapNames() {
        return store.getMapNames();
    }

    static MVMap<byte[], byte[]> map(MVStore store, String name) {
        return store.openMap(
                name,
                new MVMap.Builder<byte[], byte[]>().keyType(ByteArrayType.BYTES).valueType(ByteArrayType.BYTES));
    }

    /** The key's state; null if there is none. */
    @Nullable
    public VersionSet read(byte[] key) {
        byte[] row = rows.get(key);
        return row == null ? null : decode(key, row);
    }

    /** Decodes a state in the {@link StateFormat}. */
    public VersionSet decode(byte[] key, byte[] row) {
        return rows.decode(key, row);
    }

    /** A cursor before the first key that is {@code first} or follows it. */
    public StateCursor cursor(byte[] first) {
        return new StateCursor(file, rows.cursor(first), this::decode);
    }

    public boolean contains(byte[] key) {
        return rows.get(key) != null;
    }

    /** The keys in order, from {@code first} on. */
    public Iterator<byte[]> keysFrom(byte[] first) {
        return rows.entries().keyIterator(first);
    }

    /**
     * Replaces the key's state, or removes the key if {@code entry} has none. The change stays in memory until
     * {@link #commit}.
     */
    public void put(byte[] key, MemtableEntry entry) {
        rows.put(key, entry);
    }

    /** Keeps the next large state from making MVStore write the last one again. Call it before a commit. */
    public void sealLargeStates() {
        largeStates.seal();
    }

    /**
     * Writes all changes since the last commit, and fsyncs them.
     *
     * @throws org.h2.mvstore.MVStoreException if they can't be written. Then the store is closed, and the file does not
     *     have them
     */
    public FileVersion commit() {
        buffers.lend(store, store::commit);
        store.sync();
        return fileVersion();
    }

    /** Continues the version numbers of the file that this one replaces. Otherwise it would look truncated. */
    public void countOnFrom(FileVersion replaced) {
        copiedVersion = Math.toIntExact(replaced.version());
        store.setStoreVersion(copiedVersion);
    }

    /** How many commits this file has had, without those of the files that it has replaced. */
    public long commits() {
        return store.getCurrentVersion();
    }

    /**
     * Lets an opening find the last commit without MVStore's unreliable search. A rewrite needs this: after its rename,
     * the checkpoint file still names a block of the original for a while. It fsyncs the file.
     */
    public void pointHeaderAtLastCommit() {
        ((WritableStoreFile) store.getFileStore()).pointHeaderAtLastChunk();
    }

    /** How many bytes were written to the file since it was opened. */
    public long writtenBytes() {
        return store.getFileStore() instanceof WritableStoreFile written ? written.writtenBytes() : 0;
    }

    /**
     * Whether the file is too short to hold this version, which could not be opened. If so, the version is gone, and
     * the node may go on with an older one. If not, it is corrupt but still there, and the file is quarantined before
     * writes overwrite it. True if the version's block is not known, so that nobody can tell.
     */
    public boolean endsBefore(FileVersion version) {
        return version.block() == 0
                || checked(() -> ((StoreFile) store.getFileStore()).endsBeforeChunk(version.block()));
    }

    /**
     * Checks that the file's own B-tree is that of its version: see {@link LivePages}. Call it before any change.
     *
     * @throws StoreBrokenException if it is not, or the file can't be read
     */
    public void checkPointers() {
        checked(() -> {
            LivePages.check(rows.entries(), (StoreFile) store.getFileStore());
            return true;
        });
    }

    /** Throws the last failure of the disk to read this file, even if the reader has ignored it. */
    public void requireNoFailedRead() {
        ((StoreFile) store.getFileStore()).requireNoFailedRead();
    }

    /** Whether this file has replaced another one. */
    boolean isCopy() {
        return copiedVersion > 0;
    }

    public FileVersion fileVersion() {
        return new FileVersion(
                copiedVersion + store.getCurrentVersion(),
                rows.entries().sizeAsLong(),
                StoreFile.lastBlock(store.getFileStore()));
    }

    /**
     * Fsyncs what the file holds. A process that was killed may not have done so.
     *
     * @throws org.h2.mvstore.MVStoreException if that fails
     */
    public void fsync() {
        store.sync();
    }

    /** Whether this is a version of this file, and not of one that it has replaced. */
    boolean has(FileVersion version) {
        return version.block() > 0 && version.version() > copiedVersion;
    }

    /**
     * From now on, commits write over no page of this version, nor of later ones.
     *
     * @param version null for all versions
     */
    void keepPagesOf(@Nullable FileVersion version) {
        // MVStore counts the versions to keep backwards from the next commit.
        long since = version == null ? Integer.MAX_VALUE : fileVersion().version() + 1 - version.version();
        store.setVersionsToKeep(Math.toIntExact(since));
    }

    /** Estimates the file's size without obsolete pages: the share of the file in chunks, times their live share. */
    public long liveBytes() {
        FileStore<?> inFile = store.getFileStore();
        return inFile.size() * inFile.getFillRate() / 100 * inFile.getChunksFillRate() / 100;
    }

    public long bytes() {
        return store.getFileStore().size();
    }

    /** The file must be open for writing. */
    public HeldFile held() {
        return Objects.requireNonNull(held);
    }

    public Path file() {
        return file;
    }

    /**
     * Closes the file without what was not committed. MVStore's own way of closing would write once more, and over
     * pages that a start after a crash needs.
     */
    public void abandon() {
        store.closeImmediately();
    }
}
