package dev.gramme.storage.partition.names;

import dev.gramme.storage.file.IndexKeys;
import dev.gramme.storage.file.StateKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the {@linkplain Gap gaps} that listings have found in one partition. The least recently used ones are
 * evicted. Thread-safe.
 *
 * <p>A gap must never hide a value. A write therefore splits the gap around its name, including a gap that a page is
 * finding at that moment ({@link Visit}). All gaps are forgotten when the file changes in another way, by damage or a
 * file transfer. Flushes and merges uncover no value, so gaps outlive them.
 */
public final class Gaps {
    /** A visit that overlaps with more writes than this adds no gaps. */
    static final int MAX_WRITES_DURING_VISIT = 1_024;

    /**
     * Pages don't run in the order in which they read the clock, so a page uses gaps that are this much ahead of its
     * time. A larger difference means that the clock was set back, which revives expired values.
     */
    private static final long MAX_LEAD_MILLIS = 1_000;

    /** @param visit the number of the last visit that used the gap */
    private record Use(Gap gap, long visit) {}

    /** No two of these gaps touch. */
    private final NavigableMap<Gap, Use> byPosition = new TreeMap<>(Gap.ORDER);

    /** Of the parts of a split gap, the highest is evicted first: ascending writes would keep splitting it. */
    private final NavigableSet<Use> byUse =
            new TreeSet<>(Comparator.comparingLong(Use::visit).thenComparing(Use::gap, Gap.ORDER.reversed()));

    private final List<Visit> visits = new ArrayList<>();
    private long lastVisit;
    private int fileLosses;
    private long bytes;
    private long maxBytes;

    /** False while there are neither gaps nor visits, so that writes need no lock. */
    private volatile boolean isInUse;

    /**
     * Call this before a page reads anything.
     *
     * @param losses how often the file's states have changed other than by a flush
     * @param maxBytes the heap that the gaps may take
     */
    public synchronized Visit visit(int losses, long maxBytes) {
        if (losses > fileLosses) {
            fileLosses = losses;
            List.copyOf(byUse).forEach(this::remove);
        }
        this.maxBytes = maxBytes;
        Visit visit = new Visit(losses);
        visits.add(visit);
        isInUse = true;
        return visit;
    }

    /**
     * Call this after readers can see a state that may have a value.
     *
     * @param rowKey its key, as {@link StateKeys} encodes it
     */
    public void written(byte[] rowKey) {
        if (isInUse) {
            synchronized (this) {
                visits.forEach(visit -> visit.note(rowKey));
                splitAround(rowKey);
                evict();
            }
        }
    }

    private void splitAround(byte[] rowKey) {
        byte[] name = IndexKeys.ofRowKey(rowKey);
        splitAround(StateKeys.hasSortKey(rowKey) ? Gap.Scope.RECORDS : Gap.Scope.KEYS, name);
        splitAround(Gap.Scope.KEYS_AND_RECORDS, name);
    }

    private void splitAround(Gap.Scope scope, byte[] name) {
        // A position lies just below the name with the same bytes, so a gap that ends there does not include the name.
        if (at(scope, name) instanceof Use old && !Arrays.equals(old.gap.to(), name)) {
            remove(old);
            old.gap.without(name).forEach(part -> add(new Use(part, old.visit)));
        }
    }

    private @Nullable Use at(Gap.Scope scope, byte[] position) {
        return highestTouching(new Gap(scope, position, position, /* sinceMillis= */ 0));
    }

    private @Nullable Use highestTouching(Gap gap) {
        Map.Entry<Gap, Use> below =
                byPosition.floorEntry(new Gap(gap.scope(), gap.to(), gap.to(), /* sinceMillis= */ 0));
        return below != null && below.getKey().touches(gap) ? below.getValue() : null;
    }

    private void joinAndAdd(Gap found) {
        Gap joined = found;
        while (highestTouching(joined) instanceof Use old) {
            remove(old);
            joined = joined.join(old.gap);
        }
        add(new Use(joined, lastVisit));
    }

    private void add(Use use) {
        if (!use.gap.isEmpty()) {
            byPosition.put(use.gap, use);
            byUse.add(use);
            bytes += use.gap.heapBytes();
        }
    }

    private void remove(Use use) {
        byPosition.remove(use.gap);
        byUse.remove(use);
        bytes -= use.gap.heapBytes();
    }

    private void evict() {
        // With many partitions, the share of each may be smaller than one gap. The most recently used one stays all the
        // same.
        while (bytes > maxBytes && byUse.size() > 1) {
            remove(byUse.first());
        }
    }

    /** One page's use of the gaps. It notes concurrent writes, which the page may have missed. */
    public final class Visit implements AutoCloseable {
        private final int losses;
        private final List<byte[]> writes = new ArrayList<>();
        private final List<Gap> found = new ArrayList<>();

        private Visit(int losses) {
            this.losses = losses;
        }

        private void note(byte[] rowKey) {
            if (writes.size() <= MAX_WRITES_DURING_VISIT) {
                writes.add(rowKey);
            }
        }

        /** Returns the gap that includes this position, if only as one of its ends; null if none is known. */
        @Nullable
        Gap gapAt(Gap.Scope scope, byte[] position, long wallMillis) {
            synchronized (Gaps.this) {
                Use use = at(scope, position);
                if (use != null && use.gap.sinceMillis() - MAX_LEAD_MILLIS > wallMillis) {
                    remove(use);
                    return null;
                }
                return use == null ? null : use.gap;
            }
        }

        /** Reports a new gap, or one that was used. */
        void found(Gap gap) {
            found.add(gap);
        }

        /** Adds the gaps that were found to the cache. Call this only if the page has proved valid. */
        public void commit() {
            synchronized (Gaps.this) {
                // If the file was replaced during the visit, or more writes came than were noted, the gaps could hide a
                // value, and are discarded.
                if (!found.isEmpty() && losses == fileLosses && writes.size() <= MAX_WRITES_DURING_VISIT) {
                    lastVisit++;
                    found.forEach(Gaps.this::joinAndAdd);
                    // The page may have passed a name before it was written, so the new gaps must be split too.
                    writes.forEach(Gaps.this::splitAround);
                    evict();
                }
            }
        }

        @Override
        public void close() {
            synchronized (Gaps.this) {
                visits.remove(this);
                isInUse = !visits.isEmpty() || !byPosition.isEmpty();
            }
        }
    }
}
