package dev.gramme.storage.run;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.version.Bytes;
import dev.gramme.storage.file.FilterCache;
import dev.gramme.storage.file.OldLeaves;
import dev.gramme.storage.file.StateFile;
import java.util.List;

/**
 * The table of contents of a partition's file. Runs and large values (under ascending ids) are written in several
 * commits, and become valid only when the manifest includes them. Anything else is left from an interrupted write.
 *
 * @param runs the newest first
 * @param liveWeight the uncompressed size ({@link RunEntry#weight}) of the states that readers see. Each run knows that
 *     size for all its states, including overwritten ones, so the ratio tells how much is obsolete
 * @param nextValueId large values are valid if their ids are lower
 * @param valueBytes the stored size of these values
 */
record Manifest(List<BlockRun> runs, long liveWeight, long nextValueId, long valueBytes) {
    private static final String MAP = "manifest";
    private static final byte[] KEY = {0};
    private static final int FORMAT = 1;

    Manifest {
        runs = List.copyOf(runs);
    }

    /**
     * Reads the manifest, and opens its runs. MVStore's own maps have no checksums, so damage can make a map seem empty
     * or older. Each commit therefore writes the manifest with the commit's number.
     */
    static Manifest read(StateFile store, FilterCache filters) {
        byte[] bytes = store.hasMap(MAP) ? store.map(MAP).get(KEY) : null;
        if (bytes == null) {
            // Only a new file, or one from an earlier release, has no manifest. In any other, damage has hidden it, and
            // the file must not pass for empty.
            boolean hasRuns = store.mapNames().stream().anyMatch(name -> name.startsWith(BlockRun.MAP_PREFIX));
            if (hasRuns || (store.commits() > 0 && !OldLeaves.areIn(store))) {
                throw new IllegalStateException("its manifest is missing");
            }
            return new Manifest(List.of(), 0, 0, 0);
        }
        ByteReader in = new ByteReader(Bytes.of(bytes));
        if (in.u8("a format") != FORMAT || in.varint("a commit") != store.commits()) {
            throw new IllegalStateException("its manifest belongs to another version");
        }
        return new Manifest(
                in.list("runs", 1, () -> new BlockRun(store, in.varint("a run"), filters)),
                in.int64("a weight"),
                in.varint("an id"),
                in.varint("a size"));
    }

    /** Puts the manifest into the store, for the next commit. */
    void write(StateFile store) {
        ByteWriter out = new ByteWriter(64).u8(FORMAT).varint(store.commits() + 1);
        out.list(runs, run -> out.varint(run.id()))
                .int64(liveWeight)
                .varint(nextValueId)
                .varint(valueBytes);
        store.map(MAP).put(KEY, out.toBytes().array());
    }

    Manifest withRuns(List<BlockRun> others) {
        return new Manifest(others, liveWeight, nextValueId, valueBytes);
    }

    long runBytes() {
        return bytesOf(runs);
    }

    static long bytesOf(List<BlockRun> runs) {
        return runs.stream().mapToLong(run -> run.summary().storedBytes()).sum();
    }

    /** Estimates how much of {@link #runBytes} would remain after a merge of all runs. */
    long liveRunBytes() {
        long weight = runs.stream().mapToLong(run -> run.summary().weight()).sum();
        return weight == 0 ? 0 : (long) (runBytes() * Math.clamp((double) liveWeight / weight, 0, 1));
    }
}
