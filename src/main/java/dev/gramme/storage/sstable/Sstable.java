package dev.gramme.storage.sstable;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.replica.StateTraits;
import dev.gramme.storage.file.FilterCache;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.RootReference;
import org.jspecify.annotations.Nullable;

/**
 * An SSTable (sorted string table), one of the layers of a partition's file: sorted entries that never change. A read
 * asks the SSTables from the newest to the oldest. The first byte of an entry's key names its {@link Section}, such as
 * the states or an index.
 *
 * <p>It is an MVStore map of its own, whose values are called <em>pages</em>: the
 * compressed {@linkplain Block blocks} of entries, each under the lowest key of its range, then the Bloom filters, the
 * {@link DigestPages}, the {@link ParentFilters}, the {@link SstableSummary}, and the {@linkplain #endOfStretch
 * stretches}. {@link SstableWriter} writes it once.
 *
 * <p>Any number of threads may read an SSTable. A read that meets damage throws a {@code StoreBrokenException}: it
 * never reports an entry as absent, because an older SSTable would then answer. No block spans two sections, and each
 * block names the start of the next, so a missing block makes a read fail.
 */
public final class Sstable {
    static final String MAP_PREFIX = "run-";
    /** Above the keys of all sections. */
    static final byte[] END_OF_BLOCKS = {0x7E};

    static final byte[] SUMMARY = {0x7F};

    /** The page of the {@link StateTraits}, which only large SSTables have. It follows the {@link ParentFilters}. */
    static final byte[] TRAITS = {END_OF_BLOCKS[0], (byte) 0xFF, (byte) 0xFF};

    private static final int MAX_EMPTY_PREFIXES = 8;
    private static final int MAX_EMPTY_PREFIX_BYTES = 256;

    private final StateFile store;
    private final long id;
    /** A merge empties the map while older snapshots still read from this root. */
    private final RootReference<byte[], byte[]> root;

    private final SstableSummary summary;
    private final FilterCache cache;
    /** By filter, its handle in the cache; 0 if it was never loaded. Each filter covers one range of tokens. */
    private final AtomicLongArray filterHandles;
    /** By the cause of the {@link Deadlines}. They are created only when a search first finds something due here. */
    private final Map<DeadlineCause, Deadlines.Slices> slices = new ConcurrentHashMap<>();
    /** Null until a page of records needs them. */
    private volatile @Nullable ParentFilters parents;
    /**
     * Prefixes for which listings have found nothing here, the newest first, so that repeating such a listing reads no
     * block. Threads may overwrite each other's additions, which only costs a read.
     */
    private volatile List<byte[]> emptyPrefixes = List.of();

    /** @param filterHandles of those first filters that are in the cache already */
    Sstable(StateFile store, long id, FilterCache cache, long... filterHandles) {
        this.store = store;
        this.id = id;
        this.cache = cache;
        this.root = store.pagedMap(mapName(id)).flushAndGetRoot();
        this.summary = SstableSummary.decode(page(SUMMARY));
        this.filterHandles = new AtomicLongArray(Arrays.copyOf(filterHandles, summary.filterStarts().length));
    }

    static String mapName(long id) {
        return MAP_PREFIX + id;
    }

    static byte[] keyOfFilter(int filter) {
        return ByteBuffer.allocate(1 + Integer.BYTES)
                .put(END_OF_BLOCKS)
                .putInt(filter)
                .array();
    }

    /** The page of a stretch is named after its last key, and holds its first key. */
    static byte[] keyOfStretch(byte[] last) {
        return ByteBuffer.allocate(1 + last.length).put(SUMMARY).put(last).array();
    }

    long id() {
        return id;
    }

    SstableSummary summary() {
        return summary;
    }

    @Nullable
    StateTraits traits() {
        return store.checked(() -> Optional.ofNullable(root.root.map.get(root.root, TRAITS))
                        .map(page -> StateTraits.decode(Bytes.of(page))))
                .orElse(null);
    }

    public boolean has(Section section) {
        return (summary.sections() & 1 << section.ordinal()) != 0;
    }

    /**
     * False if no key of the SSTable has reached a deadline of this cause by {@code wallMillis}. A cause stands for the
     * purge of tombstones, for stubs, or for one time-to-live attribute of a table: see {@link Deadlines}.
     */
    public boolean mayBeDue(DeadlineCause cause, long wallMillis) {
        Long earliest = summary.earliest().get(Deadlines.groupOf(cause));
        return earliest != null && earliest <= wallMillis;
    }

    /** The slices of the SSTable's index for purges or for stubs. */
    public Deadlines.Slices slices(DeadlineCause cause) {
        return slices.computeIfAbsent(cause, first -> new Deadlines.Slices(summary));
    }

    /** Never reads the file. */
    FilterCache.Answer askCachedFilter(long token) {
        int filter = summary.filterOf(token);
        return filter < 0 ? FilterCache.Answer.ABSENT : cache.ask(filterHandles.get(filter), token);
    }

    /**
     * False if the SSTable has no entry, in any section, for a key with this token. It may read a Bloom filter from the
     * disk.
     */
    public boolean mayContain(long token) {
        int filter = summary.filterOf(token);
        return filter >= 0 && cache.askOrLoad(filterHandles, filter, token, () -> page(keyOfFilter(filter)));
    }

    /**
     * False if the SSTable has no entry for a record beneath this key, which is encoded by name. It may read a filter.
     */
    public boolean mayHaveRecordsOf(byte[] parent) {
        if (!has(Section.RECORDS)) {
            return false;
        }
        ParentFilters filters = parents;
        if (filters == null) {
            filters = store.checked(
                    () -> new ParentFilters(root.root.map.get(root.root, ParentFilters.STARTS), cache, this::page));
            parents = filters;
        }
        return filters.mayContain(Bytes.of(Section.RECORDS.key(parent)));
    }

    /** Whether a recent listing has {@linkplain #noteEmpty found} that no entry's key begins with these bytes. */
    public boolean isKnownEmpty(byte[] prefix) {
        for (byte[] empty : emptyPrefixes) {
            if (IndexKeys.startsWith(prefix, empty)) {
                return true;
            }
        }
        return false;
    }

    /** Remembers for a while that no entry's key begins with these bytes. */
    public void noteEmpty(byte[] prefix) {
        if (prefix.length <= MAX_EMPTY_PREFIX_BYTES) {
            emptyPrefixes = Stream.concat(Stream.of(prefix), emptyPrefixes.stream())
                    .limit(MAX_EMPTY_PREFIXES)
                    .toList();
        }
    }

    private byte[] page(byte[] key) {
        return store.checked(() -> {
            byte[] page = root.root.map.get(root.root, key);
            if (page == null) {
                throw lacks(key);
            }
            return page;
        });
    }

    private IllegalStateException lacks(byte[] key) {
        return new IllegalStateException("run " + id + " lacks its page for key " + StateFormat.fingerprint(key));
    }

    /**
     * Returns the entry with this key, in the section {@code STATES}, {@code RECORDS} or {@code NAMES}; null if there
     * is none.
     */
    public @Nullable SstableEntry find(byte[] key) {
        return has(Section.of(key)) ? find(key, blockOf(key)) : null;
    }

    /** @param lastBlocks the block that each SSTable has read last, which is used again if it covers the key */
    @Nullable
    SstableEntry find(byte[] key, Map<Sstable, Block> lastBlocks) {
        if (!has(Section.of(key))) {
            return null;
        }
        Block last = lastBlocks.get(this);
        Block block = last != null && last.covers(key) ? last : blockOf(key);
        lastBlocks.put(this, block);
        return find(key, block);
    }

    private static @Nullable SstableEntry find(byte[] key, Block block) {
        SstableEntry entry = block.from(key).next();
        return entry != null && Arrays.equals(entry.key(), key) ? entry : null;
    }

    /**
     * Returns the key at which a walk reaches the end of the <em>stretch</em> that includes this key. A stretch is a
     * long sequence of tombstones and removal markers in {@code RECORDS} or {@code NAMES}. If the SSTable has recorded
     * none here, the result is the key itself.
     */
    public byte[] endOfStretch(byte[] key, boolean backwards) {
        Cursor<byte[], byte[]> stretches = pages(keyOfStretch(key), /* backwards= */ false);
        return store.checked(() -> {
            byte[] page = stretches.hasNext() ? stretches.next() : null;
            // This is the first stretch that ends at the key or later. If it also begins later, none includes the key.
            if (page == null || Arrays.compareUnsigned(stretches.getValue(), key) > 0) {
                return key;
            }
            return backwards ? stretches.getValue() : Arrays.copyOfRange(page, 1, page.length);
        });
    }

    /** Reads the pages from the {@link ParentFilters} on, only so that the scrub verifies their checksums. */
    void verifyStretchesAndFilters() {
        Cursor<byte[], byte[]> rest = pages(ParentFilters.STARTS, /* backwards= */ false);
        while (store.checked(rest::hasNext)) {
            rest.next();
        }
    }

    /** Writes this SSTable to another file, page by page as it is stored. It counts there once a manifest lists it. */
    Sstable copyTo(PartitionFile target, Progress progress) {
        long copyId = target.newSstableId();
        PendingPages copied = new PendingPages(target, mapName(copyId), map -> {});
        Cursor<byte[], byte[]> all = pages(/* from= */ null, /* backwards= */ false);
        while (store.checked(all::hasNext)) {
            copied.add(all.next(), all.getValue());
            progress.advance(all.getValue().length);
        }
        copied.commit();
        return new Sstable(target.store(), copyId, target.filters());
    }

    private Block blockOf(byte[] key) {
        return nextBlock(pages(key, /* backwards= */ true), key, block -> block.covers(key));
    }

    /** @param from null for all pages */
    Cursor<byte[], byte[]> pages(byte @Nullable [] from, boolean backwards) {
        return store.checked(() -> new Cursor<>(root, from, null, backwards));
    }

    private Block nextBlock(Cursor<byte[], byte[]> pages, byte[] key, Predicate<Block> isExpected) {
        return store.checked(() -> {
            byte[] start = pages.hasNext() ? pages.next() : END_OF_BLOCKS;
            // The first byte of a key is its section. A block of another section means that the wanted one is missing.
            Block block = start[0] == key[0] ? new Block(start, pages.getValue()) : null;
            if (block == null || !isExpected.test(block)) {
                throw lacks(key);
            }
            return block;
        });
    }

    /** Walks from a key upwards, or over the keys below it downwards, to the end of that key's section. */
    public EntryCursor cursor(byte[] from, boolean backwards) {
        if (!has(Section.of(from))) {
            return EntryCursor.EMPTY;
        }
        return backwards ? new Backwards(from) : new Forwards(from);
    }

    /** As {@link #cursor} upwards in {@code STATES}, but may return only the headers, which reads much less. */
    public EntryCursor digests(byte[] from) {
        return hasDigestPages() ? new DigestPages(store, this, from).entries() : cursor(from, /* backwards= */ false);
    }

    /**
     * As {@link #cursor} upwards in {@code STATES}, but fails where {@link #digests} would differ. The scrub uses it,
     * because anti-entropy and backups trust those digests without reading the states.
     */
    public EntryCursor statesWithDigestCheck(byte[] from) {
        return hasDigestPages()
                ? new DigestPages(store, this, from).checkedStates()
                : cursor(from, /* backwards= */ false);
    }

    private boolean hasDigestPages() {
        return (summary.sections() & SstableSummary.DIGEST_PAGES) != 0;
    }

    /** Returns the block of the entry that an ascending {@link #cursor} has returned last. */
    static Block currentBlock(EntryCursor cursor) {
        return ((Forwards) cursor).block;
    }

    private final class Forwards implements EntryCursor {
        private Block block;
        private EntryCursor entries;
        private @Nullable Cursor<byte[], byte[]> following;

        Forwards(byte[] from) {
            block = blockOf(from);
            entries = block.from(from);
        }

        @Override
        public @Nullable SstableEntry next() {
            SstableEntry next = entries.next();
            byte[] end = block.end();
            // If the following block begins with another first byte, this was the last block of the section.
            if (next != null || end[0] != block.start()[0]) {
                return next;
            }
            following = following == null ? pages(end, /* backwards= */ false) : following;
            block = nextBlock(following, end, found -> Arrays.equals(found.start(), end));
            entries = block.from(end);
            return entries.next();
        }
    }

    private final class Backwards implements EntryCursor {
        private final Cursor<byte[], byte[]> preceding;
        private Block block;
        private EntryCursor entries;

        Backwards(byte[] from) {
            preceding = pages(from, /* backwards= */ true);
            block = nextBlock(preceding, from, found -> found.covers(from));
            entries = block.below(from);
        }

        @Override
        public @Nullable SstableEntry next() {
            SstableEntry next = entries.next();
            byte[] start = block.start();
            if (next != null || Arrays.equals(start, Section.of(start).start())) {
                return next;
            }
            block = nextBlock(preceding, start, found -> Arrays.equals(found.end(), start));
            entries = block.below(start);
            return entries.next();
        }
    }
}
