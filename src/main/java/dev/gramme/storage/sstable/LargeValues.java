package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.storage.file.StateFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.RootReference;
import org.jspecify.annotations.Nullable;

/**
 * The values of 16 KiB or more in one version of a partition's file. They lie in an MVStore map of their own, under
 * ascending ids, and the states in the file's SSTables only refer to them, so that merging SSTables doesn't copy them.
 * Each belongs to the newest state of one key, and is removed when a newer state without it is written to the file.
 *
 * <p>Inserting a key makes MVStore rewrite the page of the preceding key, which would be a large value. So the keys
 * descend as the ids grow, and each new one directly follows the empty entry {@link #FIRST}. That entry also keeps
 * large values out of the root, which stays in memory.
 */
final class LargeValues {
    static final int MIN_BYTES = 16 << 10;

    private static final String MAP = "values";

    private static final byte[] FIRST = new byte[Long.BYTES];

    /** @param checksum of the value before compression */
    record Reference(long id, int checksum, int storedBytes) {
        void write(ByteWriter out) {
            out.varint(id).int32(checksum).count(storedBytes);
        }

        static Reference read(ByteReader in) {
            return new Reference(in.varint("an id"), in.int32("a checksum"), in.count("a size", Integer.MAX_VALUE));
        }
    }

    private final StateFile store;
    private final MVMap<byte[], byte[]> map;
    private final RootReference<byte[], byte[]> root;

    /** The values that the store has now. */
    LargeValues(StateFile store) {
        this.store = store;
        this.map = store.pagedMap(MAP);
        this.root = map.flushAndGetRoot();
    }

    static byte[] key(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(Long.MAX_VALUE - id).array();
    }

    static int checksum(Bytes value) {
        return value.crc32c();
    }

    /** Returns a writer for further values, whose ids must ascend. */
    static PendingPages writer(PartitionFile file) {
        return new PendingPages(file, MAP, map -> map.putIfAbsent(FIRST, new byte[0]));
    }

    Bytes read(Reference reference) {
        return store.checked(() -> {
            ByteBuffer bytes = Compression.unpack(packed(reference));
            Bytes value = Bytes.of(
                    bytes.position() == 0
                            ? bytes.array()
                            : Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit()));
            // The page has a checksum of its own. This one also proves that it is the value that the state refers to.
            if (checksum(value) != reference.checksum) {
                throw new IllegalStateException("the large value " + reference.id + " fails its checksum");
            }
            return value;
        });
    }

    private byte[] packed(Reference reference) {
        byte[] packed = map.get(root.root, key(reference.id));
        if (packed == null) {
            throw new IllegalStateException("the large value " + reference.id + " is missing");
        }
        return packed;
    }

    /** Walks over the values with ids below {@code nextId}, in the order of their ids; null if there never were any. */
    @Nullable
    Cursor<byte[], byte[]> pages(byte @Nullable [] from, long nextId) {
        return nextId == 0 ? null : store.checked(() -> new Cursor<>(root, from, key(nextId - 1), /* reverse= */ true));
    }

    /** Copies the values with ids from {@code firstId} and below {@code nextId} to another file. */
    void copy(long firstId, long nextId, PartitionFile target, Progress progress) {
        PendingPages pages = writer(target);
        Cursor<byte[], byte[]> values = firstId == nextId ? null : pages(key(firstId), nextId);
        while (values != null && store.checked(values::hasNext)) {
            pages.add(values.next(), values.getValue());
            progress.advance(values.getValue().length);
        }
        pages.commit();
    }

    /** Removes a value from the store's next version. */
    void remove(long id) {
        map.remove(key(id));
    }

    /**
     * Removes the values that an interrupted flush has left. Their ids have no gaps. They are not valid, because the
     * manifest does not count them, and would only take space.
     */
    void removeFrom(long firstId) {
        long id = firstId;
        while (map.remove(key(id)) != null) {
            id++;
        }
    }
}
