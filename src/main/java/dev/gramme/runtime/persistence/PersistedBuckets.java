package dev.gramme.runtime.persistence;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.storage.NodeStorage;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the bucket properties on the disk, as {@link StoredBuckets}.
 *
 * <p>One file has all buckets, and three smaller ones have those that changed since. A change rewrites the smallest
 * file, and a file that is full passes its buckets on to the next, as in a log-structured merge tree. So a change
 * writes a few dozen buckets on average, however many there are. Loading merges the entries of each bucket from all
 * files, so an outdated entry in any of them does no harm. Only forgetting a dropped bucket rewrites them all.
 */
public final class PersistedBuckets {
    /** The most buckets in each file of changes. */
    private static final List<Integer> CAPACITIES = List.of(16, 256, 4_096);

    private final NodeStorage storage;

    /** For each file of changes, the buckets that no larger file is known to have. */
    private final List<Set<String>> levels = new ArrayList<>();

    private final Set<String> unsaved = new HashSet<>();
    private Catalogue latest = Catalogue.EMPTY;
    private volatile boolean isBehind;

    /** Whether a dropped bucket was forgotten since the last {@link #save} began. */
    private boolean hasForgotten;

    /** Whether any file may still have such a bucket. */
    private boolean needsRewrite;

    public PersistedBuckets(NodeStorage storage) {
        this.storage = storage;
    }

    /**
     * Must be called first.
     *
     * @throws StartRefusedException if a file holds something else
     */
    public SortedMap<String, BucketProperties> load() {
        SortedMap<String, BucketProperties> buckets = new TreeMap<>();
        decode(storage.loadBuckets()).forEach(bucket -> buckets.put(bucket.bucket(), bucket));
        for (int level = 0; level < CAPACITIES.size(); level++) {
            levels.add(new HashSet<>());
            for (BucketProperties bucket : decode(storage.loadBucketChanges(level))) {
                buckets.merge(bucket.bucket(), bucket, BucketProperties::merge);
                levels.getLast().add(bucket.bucket());
            }
        }
        return buckets;
    }

    /** Notes changes for the next {@link #save}. Any thread may call this. */
    public synchronized void changed(Catalogue all, List<BucketProperties> changed) {
        latest = all;
        changed.forEach(bucket -> unsaved.add(bucket.bucket()));
        hasForgotten |= changed.stream().anyMatch(bucket -> bucket.drop() != null && !all.containsKey(bucket.bucket()));
    }

    /** Whether the last {@link #save} has failed, so that a restart would undo changes. Any thread may call this. */
    public boolean isBehind() {
        return isBehind;
    }

    /**
     * Writes all changes so far. Only one thread may call this.
     *
     * @return the number of bytes written
     * @throws UncheckedIOException if the disk refuses them. The next call then tries again
     */
    public int save() {
        Catalogue all;
        synchronized (this) {
            if (unsaved.isEmpty() && !isBehind) {
                return 0;
            }
            all = latest;
            levels.getFirst().addAll(unsaved);
            unsaved.clear();
            needsRewrite |= hasForgotten;
            hasForgotten = false;
        }
        try {
            int bytes = needsRewrite ? rewrite(all) : write(all);
            needsRewrite = false;
            isBehind = false;
            return bytes;
        } catch (UncheckedIOException e) {
            isBehind = true;
            throw e;
        }
    }

    private int write(Catalogue all) {
        for (int level = 0; level < levels.size(); level++) {
            Set<String> names = levels.get(level);
            if (level > 0) {
                names.addAll(levels.get(level - 1));
            }
            // Use the smallest file that has room for its own changes and those of the smaller files. If the whole
            // catalogue is at most twice that file's capacity, write all of it instead.
            if (names.size() <= CAPACITIES.get(level) && all.size() > 2 * CAPACITIES.get(level)) {
                byte[] blob = encode(names.stream()
                        .flatMap(name -> Stream.ofNullable(all.get(name)))
                        .toList());
                storage.saveBucketChanges(level, blob);
                levels.subList(0, level).forEach(Set::clear);
                return blob.length;
            }
        }
        return writeAll(all);
    }

    private int rewrite(Catalogue all) {
        int bytes = writeAll(all);
        for (int level = 0; level < levels.size(); level++) {
            storage.saveBucketChanges(level, encode(List.of()));
        }
        return bytes;
    }

    private int writeAll(Catalogue all) {
        byte[] blob = encode(all.list(Catalogue.Kind.ANY));
        storage.saveBuckets(blob);
        levels.forEach(Set::clear);
        return blob.length;
    }

    private static byte[] encode(List<BucketProperties> buckets) {
        return StoredBuckets.encode(buckets).array();
    }

    private static List<BucketProperties> decode(byte @Nullable [] blob) {
        if (blob == null) {
            return List.of();
        }
        try {
            return StoredBuckets.decode(Bytes.of(blob));
        } catch (MalformedException e) {
            throw StartRefusedException.unreadable("bucket properties", e);
        }
    }
}
