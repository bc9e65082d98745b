package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.replica.IndexNotReadyException;
import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.file.StateFormat;
import dev.gramme.storage.file.StateKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a partition's file from before version 15 of the data directory's format. Such a file has B-trees instead of
 * SSTables. This class presents them as the file's oldest {@link Sstable}, so new SSTables can be written on top until
 * a {@link FileRewrite} converts the file. Nothing writes to the B-trees.
 *
 * <p>Three sections have a B-tree each: {@code STATES} (all keys, by token), {@code RECORDS} (the states of keys with a
 * sort key, by name) and, from format 11 on, {@code NAMES} (the other keys, by name). The Merkle leaves have maps of
 * their own. The remaining sections are made up while they are read: the buckets' sizes from samples, and the deadlines
 * from each key's visibility. There is no Bloom filter.
 */
final class OldTree implements Sstable {
    static final String STATES = "states";

    private static final String ROWS = "sorted";
    private static final String NAMES = "keys-1";
    /** The map that tracked the building of {@link #NAMES}. Its only entry is empty if that index is complete. */
    private static final String NAMES_PROGRESS = "keys-indexed";
    /** A bucket's size is estimated from so many keys, or from fewer if they are large. */
    private static final int SAMPLES = 8;

    private static final int SAMPLED_BYTES = 64 << 10;

    private final StateFile store;
    private final int partitions;
    private final MVMap<byte[], byte[]> states;
    private final MVMap<byte[], byte[]> rows;
    private final @Nullable MVMap<byte[], byte[]> names;
    private final OldLeaves leaves;

    OldTree(StateFile store, int partitions) {
        this.store = store;
        this.partitions = partitions;
        this.states = store.map(STATES);
        this.rows = store.map(ROWS);
        this.names = Arrays.equals(store.map(NAMES_PROGRESS).get(new byte[1]), new byte[0]) ? store.map(NAMES) : null;
        this.leaves = new OldLeaves(store);
    }

    @Override
    public boolean mayContain(long token) {
        return true;
    }

    @Override
    public boolean has(Section section) {
        return true;
    }

    @Override
    public boolean mayBeDue(int cause, long wallMillis) {
        return true;
    }

    private MVMap<byte[], byte[]> map(Section section) {
        if (section != Section.NAMES) {
            return section == Section.RECORDS ? rows : states;
        }
        if (names == null) {
            // The earlier release had no such index, or had not finished it. Listings must wait for the file's
            // conversion.
            throw new IndexNotReadyException("the index of " + store.file() + " is being built");
        }
        return names;
    }

    @Override
    public @Nullable SstableEntry find(byte[] key) {
        Section section = Section.of(key);
        MVMap<byte[], byte[]> map = map(section);
        byte[] name = Arrays.copyOfRange(key, 1, key.length);
        return store.checked(() -> Optional.ofNullable(map.get(name)))
                .map(value -> entry(section, name, value))
                .orElse(null);
    }

    @Override
    public EntryCursor cursor(byte[] from, boolean backwards) {
        Section section = Section.of(from);
        byte[] name = Arrays.copyOfRange(from, 1, from.length);
        return switch (section) {
            case STATES, RECORDS, NAMES -> entries(section, name, backwards);
            case PURGE_TIMES -> deadlines(section, entries(Section.STATES, name, /* backwards= */ false));
            case ITEM_TIMES ->
                new MergingCursor(
                        List.of(
                                deadlines(section, entries(Section.NAMES, name, /* backwards= */ false)),
                                deadlines(section, entries(Section.RECORDS, name, /* backwards= */ false))),
                        /* backwards= */ false);
            case BUCKETS -> new BucketSizes(name);
            case LEAVES ->
                EntryCursor.of(
                        List.of(from).iterator(),
                        key -> SstableEntry.plain(key, Sums.encode(store.checked(leaves::read))));
        };
    }

    private EntryCursor entries(Section section, byte[] from, boolean backwards) {
        MVMap<byte[], byte[]> map = map(section);
        Cursor<byte[], byte[]> cursor = store.checked(() -> map.cursor(from, null, backwards));
        return () -> {
            while (store.checked(cursor::hasNext)) {
                byte[] name = cursor.next();
                // MVStore's cursor includes its first key in both directions, but a walk backwards must begin below it.
                if (!backwards || !Arrays.equals(name, from)) {
                    return entry(section, name, cursor.getValue());
                }
            }
            return null;
        };
    }

    private SstableEntry entry(Section section, byte[] name, byte[] stored) {
        if (section == Section.NAMES) {
            return SstableEntry.plain(section.key(name), stored);
        }
        Visibility known = StateFormat.visibility(store.file(), name, stored);
        // Files from before format 11 don't store the visibility, so the state must be decoded.
        Visibility visibility = known == null ? Visibility.of(store.decode(name, stored)) : known;
        ByteWriter value = new ByteWriter(MemtableEntry.HEADER_BYTES + stored.length);
        value.int64(StateFormat.digest(store.file(), name, stored)).u8(visibility.ordinal());
        if (!StateFormat.isHeader(stored)) {
            value.raw(stored, 0, stored.length);
        }
        return new SstableEntry(
                section.key(name), SstableEntry.Kind.OLD, value.toBytes().array());
    }

    VersionSet state(SstableEntry entry) {
        return store.decode(
                entry.name(), Arrays.copyOfRange(entry.value(), MemtableEntry.HEADER_BYTES, entry.value().length));
    }

    /**
     * Makes up deadlines: "never" if the key's visibility rules it out, and otherwise "unknown", which is always due.
     * No key is left out, so that a search can count what it has read, and end its page anywhere.
     */
    private static EntryCursor deadlines(Section section, EntryCursor keys) {
        Visibility neverDue = section == Section.PURGE_TIMES ? Visibility.VISIBLE : Visibility.HIDDEN;
        byte[] never = Deadlines.ofPurge(Long.MAX_VALUE);
        return () -> keys.next() instanceof SstableEntry key
                ? SstableEntry.plain(section.key(key.name()), key.visibility() == neverDue ? never : Deadlines.UNKNOWN)
                : null;
    }

    /** Counts each bucket's names by their positions, and reads a few of their states. */
    private final class BucketSizes implements EntryCursor {
        private final List<MVMap<byte[], byte[]>> maps = List.of(map(Section.NAMES), rows);
        private String last;

        /** @param from empty, or a bucket's name and a zero */
        BucketSizes(byte[] from) {
            this.last = new String(from, 0, Math.max(0, from.length - 1), StandardCharsets.UTF_8);
        }

        @Override
        public @Nullable SstableEntry next() {
            return store.checked(() -> maps.stream()
                            .flatMap(map -> Stream.ofNullable(map.ceilingKey(IndexKeys.afterBucket(last))))
                            .min(Arrays::compareUnsigned)
                            .map(first -> size(IndexKeys.key(first, partitions).bucket())))
                    .orElse(null);
        }

        private SstableEntry size(String bucket) {
            last = bucket;
            byte[] sums = maps.stream().map(map -> estimate(map, bucket)).reduce(new byte[0], Sums::add);
            return SstableEntry.plain(Section.BUCKETS.key(Bytes.utf8(bucket).array()), sums);
        }

        private byte[] estimate(MVMap<byte[], byte[]> map, String bucket) {
            long first = position(map, IndexKeys.prefix(bucket, Bytes.EMPTY));
            long count = position(map, IndexKeys.afterBucket(bucket)) - first;
            long looked = 0;
            long withValue = 0;
            long bytes = 0;
            for (long at = 0; at < count && bytes < SAMPLED_BYTES; at += Math.max(1, count / SAMPLES)) {
                SstableEntry entry =
                        find(Section.keyOfState(StateKeys.of(IndexKeys.key(map.getKey(first + at), partitions))));
                looked++;
                if (entry != null && entry.visibility() != Visibility.HIDDEN) {
                    withValue++;
                    bytes += StateCodec.sizeHint(state(entry));
                }
            }
            return looked == 0 ? new byte[0] : Sums.encode(count * withValue / looked, count * bytes / looked);
        }

        private static long position(MVMap<byte[], byte[]> map, byte[] key) {
            long position = map.getKeyIndex(key);
            return position >= 0 ? position : -position - 1;
        }
    }
}
