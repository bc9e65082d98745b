package dev.gramme.storage.sstable;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.storage.file.CleanMark;
import dev.gramme.storage.file.FilterCache;
import dev.gramme.storage.file.StateFile;
import java.util.List;

/**
 * The table of contents of a partition's file. SSTables and large values (under ascending ids) are written in several
 * commits, and become valid only when the manifest includes them. Anything else is left from an interrupted write.
 *
 * @param sstables the newest first
 * @param liveWeight the uncompressed size ({@link SstableEntry#weight}) of the states that readers see. Each SSTable
 *     knows that size for all its states, including overwritten ones, so the ratio tells how much is obsolete
 * @param nextValueId large values are valid if their ids are lower
 * @param valueBytes the stored size of these values
 * @param cleanMark see {@link CleanMark}. It is stored last, where the previous release ignores it, and so drops it
 */
record Manifest(List<Sstable> sstables, long liveWeight, long nextValueId, long valueBytes, long cleanMark) {
    private static final String MAP = "manifest";
    private static final byte[] KEY = {0};
    private static final int FORMAT = 1;
    /** Shows a file from before SSTables. If it has no keys, it is valid as it is, and is never converted. */
    private static final String MAP_OF_OLD_FILES = "leaves-3";

    Manifest {
        sstables = List.copyOf(sstables);
    }

    /**
     * Reads the manifest, and opens its SSTables. MVStore's own maps have no checksums, so damage can make a map seem
     * empty or older. Each commit therefore writes the manifest with the commit's number.
     *
     * @param markIfNew the {@link CleanMark} of a file without any commit
     */
    static Manifest read(StateFile store, FilterCache filters, long markIfNew) {
        byte[] bytes = store.hasMap(MAP) ? store.map(MAP).get(KEY) : null;
        if (bytes == null) {
            // Only a new file, or one from an earlier release, has no manifest. In any other, damage has hidden it, and
            // the file must not pass for empty.
            boolean hasSstables = store.mapNames().stream().anyMatch(name -> name.startsWith(Sstable.MAP_PREFIX));
            if (hasSstables || (store.commits() > 0 && !store.hasMap(MAP_OF_OLD_FILES))) {
                throw new IllegalStateException("its manifest is missing");
            }
            return new Manifest(
                    List.of(),
                    /* liveWeight= */ 0,
                    /* nextValueId= */ 0,
                    /* valueBytes= */ 0,
                    store.commits() == 0 ? markIfNew : CleanMark.NONE);
        }
        ByteReader in = new ByteReader(Bytes.of(bytes));
        if (in.u8("a format") != FORMAT || in.varint("a commit") != store.commits()) {
            throw new IllegalStateException("its manifest belongs to another version");
        }
        return new Manifest(
                in.list("runs", /* leastBytesEach= */ 1, () -> new Sstable(store, in.varint("a run"), filters)),
                in.int64("a weight"),
                in.varint("an id"),
                in.varint("a size"),
                in.remaining() > 0 ? in.int64("a mark") : CleanMark.NONE);
    }

    /** Puts the manifest into the store, with the number of the next commit, which will write it. */
    void write(StateFile store) {
        ByteWriter out = new ByteWriter(64).u8(FORMAT).varint(store.commits() + 1);
        out.list(sstables, sstable -> out.varint(sstable.id()))
                .int64(liveWeight)
                .varint(nextValueId)
                .varint(valueBytes)
                .int64(cleanMark);
        store.map(MAP).put(KEY, out.toBytes().array());
    }

    Manifest withSstables(List<Sstable> others) {
        return new Manifest(others, liveWeight, nextValueId, valueBytes, cleanMark);
    }

    Manifest withCleanMark(long mark) {
        return new Manifest(sstables, liveWeight, nextValueId, valueBytes, mark);
    }

    long sstableBytes() {
        return bytesOf(sstables);
    }

    static long bytesOf(List<Sstable> sstables) {
        return sstables.stream()
                .mapToLong(sstable -> sstable.summary().storedBytes())
                .sum();
    }

    /** Estimates how much of {@link #sstableBytes} would remain after a merge of all SSTables. */
    long liveSstableBytes() {
        long weight = sstables.stream()
                .mapToLong(sstable -> sstable.summary().weight())
                .sum();
        return weight == 0 ? 0 : (long) (sstableBytes() * Math.clamp((double) liveWeight / weight, 0, 1));
    }
}
