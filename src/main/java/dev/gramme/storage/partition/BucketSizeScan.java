package dev.gramme.storage.partition;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.storage.file.MemtableEntry;
import dev.gramme.storage.file.StateKeys;
import dev.gramme.storage.memory.PackedMap;
import dev.gramme.storage.sstable.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many keys and bytes of each bucket one partition holds. The file stores these sums, so only the
 * memtable (the recent writes that the file lacks) has to be estimated: the scan counts its entries, and samples a few
 * of each bucket to learn how many have a value, how large they are, and how many replace a key of the file.
 *
 * <p>One scan returns a page of the buckets whose names follow {@code after}. The constructor samples the memtable, and
 * {@link #with} adds the file. A key whose visibility is {@code HIDDEN} has no value.
 */
final class BucketSizeScan implements LayeredRead<BucketPage> {
    private static final int MAX_BUCKETS = 32;
    /** Keys that are looked at of each bucket. */
    private static final int SAMPLES = 8;
    /** A page that has read this much looks at one key of each further bucket. */
    private static final int SAMPLED_BYTES = 1 << 20;

    /** The part of a bucket that lies in the memtable. */
    private static final class Recent {
        private final List<Key> samples = new ArrayList<>();
        private final List<MemtableEntry> entries = new ArrayList<>();
        private long count;
    }

    private final String after;

    private final TreeMap<String, Recent> recent = new TreeMap<>();
    private long bytesRead;

    BucketSizeScan(RecentStates memtable, String after) {
        this.after = after;
        for (PackedMap.Entry next : memtable.byToken().entries(/* maxBytes= */ 0)) {
            String name = StateKeys.bucket(next.key());
            if (name.compareTo(after) > 0) {
                Recent bucket = recent.computeIfAbsent(name, b -> new Recent());
                bucket.count++;
                MemtableEntry entry =
                        bucket.samples.size() < SAMPLES ? memtable.get(next.key(), PackedMap.WHOLE) : null;
                if (entry != null) {
                    bucket.samples.add(StateKeys.key(next.key()));
                    bucket.entries.add(entry);
                }
            }
        }
    }

    @Override
    public BucketPage with(@Nullable Snapshot file) {
        // This runs again if reading the file has failed, and that attempt must not use up the budget for samples.
        bytesRead = 0;
        SortedMap<String, BucketPage.BucketSize> stored = new TreeMap<>();
        recent.keySet().forEach(bucket -> stored.put(bucket, new BucketPage.BucketSize(bucket, 0, 0)));
        if (file != null) {
            file.buckets(after, MAX_BUCKETS).forEach(size -> stored.put(size.bucket(), size));
        }
        List<BucketPage.BucketSize> buckets = stored.values().stream()
                .limit(MAX_BUCKETS)
                .map(size -> withRecent(size, file))
                .toList();
        return new BucketPage(buckets, buckets.size() < MAX_BUCKETS);
    }

    /** Adds up what the samples of one bucket say. */
    private static final class Samples {
        private long looked;
        private long withValue;
        private long bytes;

        void add(Visibility visibility, long stateBytes) {
            looked++;
            if (visibility != Visibility.HIDDEN) {
                withValue++;
                bytes += stateBytes;
            }
        }

        /** How many of {@code count} keys have a value, if they are like these. */
        double share(long count) {
            return looked == 0 ? 0 : (double) count * withValue / looked;
        }
    }

    private BucketPage.BucketSize withRecent(BucketPage.BucketSize stored, @Nullable Snapshot file) {
        Recent newest = recent.get(stored.bucket());
        if (newest == null) {
            return stored;
        }
        Samples written = new Samples();
        Samples replaced = new Samples();
        // The first sample is taken even beyond the budget. Without one, a new bucket would be reported as empty.
        for (int i = 0; i < newest.samples.size() && (i == 0 || bytesRead < SAMPLED_BYTES); i++) {
            MemtableEntry entry = newest.entries.get(i);
            written.add(entry.visibility(), entry.bytes().length);
            if (file != null) {
                sample(newest.samples.get(i), file, replaced);
            }
        }
        long keys = Math.max(0, Math.round(stored.keys() + written.share(newest.count) - replaced.share(newest.count)));
        // The bytes are the remaining keys times the average size of all stored and recent values.
        double counted = stored.keys() + written.share(newest.count);
        double bytes = stored.bytes() + (double) written.bytes * newest.count / Math.max(1, written.looked);
        return new BucketPage.BucketSize(stored.bucket(), keys, counted == 0 ? 0 : Math.round(keys * bytes / counted));
    }

    private void sample(Key key, Snapshot file, Samples samples) {
        VersionSet state = file.read(StateKeys.of(key));
        int bytes = state == null ? 0 : StateCodec.sizeHint(state);
        bytesRead += bytes;
        samples.add(state == null ? Visibility.HIDDEN : Visibility.of(state), bytes);
    }
}
