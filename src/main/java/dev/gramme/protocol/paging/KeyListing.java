package dev.gramme.protocol.paging;

import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.protocol.codec.StateCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Collects one page of a listing of a bucket's keys, or of one key's records (its values with sort keys). The
 * {@link ListPosition} says what to list, and at which partition and key to begin. An instance serves one call of
 * {@link #read}.
 *
 * <p>Keys are spread by their hash, so a listing goes through the partitions one after the other, and is sorted only
 * within each. It begins with one partition, and asks several at once if they turn out to hold few keys. If they hold
 * hardly any, it first {@linkplain ListCommand.Survey surveys} them, and asks only those that the survey leaves out.
 */
public final class KeyListing {
    private static final int MAX_PARTITIONS_AT_ONCE = 32;

    private static final int MIN_SURVEYED_PARTITIONS = 4;
    private static final int MAX_SURVEYED_PARTITIONS = 1_024;

    /** While no key has been found, assume that one takes this many times the partitions that were read so far. */
    private static final int ASSUMED_RARITY = 32;

    private final LongSupplier clock;
    private final Reservation memory;
    /** The page ends early after this time, so that the client has it before its deadline. */
    private final long untilNanos;

    private final long deadlineNanos;
    private final List<ListOutcome.Entry> entries = new ArrayList<>();
    private ListPosition position;
    private long valueBytes;
    private int partitionsRead;
    /** How many partitions the next step asks. */
    private int atOnce = 1;

    /** The first partition that this page lists from its beginning. The rest of an earlier one may be of any size. */
    private final int firstWholePartition;

    /** The entries of the page that come from {@link #firstWholePartition} or a later one. */
    private int entriesOfWhole;

    private long bytesOfWhole;

    /** The pages from the last survey, by partition. */
    private Map<Integer, ListOutcome> surveyed = Map.of();

    /** The partition before which the last survey ended; 0 if there was none. */
    private int surveyEnd;

    /** Whether the page must end here, because an entry did not fit or a partition has failed. */
    private boolean isCut;

    /**
     * @param clock monotonic, in nanoseconds
     * @param position where to begin
     */
    public KeyListing(LongSupplier clock, ListPosition position, Reservation memory) {
        this.memory = memory;
        this.clock = clock;
        this.position = position;
        this.firstWholePartition = position.partition() + (position.isWithinPartition() ? 1 : 0);
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(position.options().timeoutMillis());
        this.deadlineNanos = clock.getAsLong() + timeoutNanos;
        this.untilNanos = deadlineNanos - timeoutNanos / 2;
    }

    public List<ListOutcome.Entry> entries() {
        return entries;
    }

    /** Where the next page begins. */
    public ListPosition position() {
        return position;
    }

    /** Reads until the page is full, or ends for another reason. */
    public Reading<KeyListing> read() {
        if (isOver()) {
            return Reading.of(this);
        }
        int toSurvey = partitionsToSurvey();
        return (toSurvey >= MIN_SURVEYED_PARTITIONS ? survey(toSurvey) : listPartitions()).chain(done -> read());
    }

    /** Returns twice as many partitions as are likely to fill the page; 0 if a survey would not help now. */
    private int partitionsToSurvey() {
        // A survey brings a few names of each partition, but no values. So it pays if partitions have fewer than four
        // keys on average, or, for a listing of values, if most are empty.
        boolean isSparse = entries.size() < (position.values() ? 1 : 4) * partitionsRead;
        // There is no estimate until a whole partition has been read, and no new survey until the last is used up.
        if (!isSparse
                || position.isWithinPartition()
                || position.partition() <= firstWholePartition
                || position.partition() < surveyEnd) {
            return 0;
        }
        long likely = (long) entriesLeft() * partitionsRead;
        likely = entries.isEmpty() ? likely * ASSUMED_RARITY : likely / entries.size();
        return (int) Math.min(2 * likely, Math.min(MAX_SURVEYED_PARTITIONS, position.end() - position.partition()));
    }

    private Reading<?> survey(int partitions) {
        surveyEnd = position.partition() + partitions;
        // The number has grown while partitions were empty. The survey settles the empty ones, so those that are left
        // probably have keys, and more of them than the page has room for would be read in vain.
        atOnce = Math.min(atOnce, entriesLeft());
        // The survey may fail or time out, and the partitions must then be listed one by one. So it gets only half of
        // the time that is left.
        ListCommand.Keys first = pageOf(position.partition(), (untilNanos - clock.getAsLong()) / 2, memory);
        return Reading.list(new ListCommand.Survey(first, surveyEnd))
                .invoke(outcome -> surveyed = outcome instanceof ListOutcome.Survey found ? found.pages() : Map.of());
    }

    private Reading<?> listPartitions() {
        int first = position.partition();
        int end = first < surveyEnd ? surveyEnd : position.end();
        ReadAhead<ListOutcome> asked = new ReadAhead<>(memory);
        int knownEntries = 0;
        int next = first;
        for (; next < end && asked.size() < atOnce && knownEntries < entriesLeft(); next++) {
            if (surveyed.get(next) instanceof ListOutcome.Keys known) {
                knownEntries += known.entries().size();
            } else {
                int partition = next;
                asked.add(charged -> Reading.list(pageOf(partition, deadlineNanos - clock.getAsLong(), charged)));
            }
        }
        int reached = next;
        return asked.results().invoke(outcomes -> take(first, reached, outcomes.iterator()));
    }

    private ListCommand.Keys pageOf(int partition, long timeoutNanos, Reservation charged) {
        int timeoutMillis = (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
        return new ListCommand.Keys(
                partition,
                position.rangeIn(partition),
                entriesLeft(),
                position.values(),
                position.options().withTimeoutMillis(timeoutMillis),
                charged);
    }

    private int entriesLeft() {
        return position.limit() - entries.size();
    }

    private boolean isOver() {
        return isCut
                || position.isAtEnd()
                || entries.size() >= position.limit()
                || valueBytes >= ReadWindow.PAGE_BYTES
                || (partitionsRead > 0 && clock.getAsLong() - untilNanos > 0);
    }

    /**
     * Takes the partitions' pages in order, and stops at the first partition that has more to list. The later pages are
     * dropped, because the position can only advance without gaps. If all were complete, it estimates how many
     * partitions the next step needs to fill the page.
     */
    private void take(int first, int end, Iterator<ListOutcome> unsurveyed) {
        for (int partition = first; partition < end && !isOver(); partition++) {
            switch (Objects.requireNonNullElseGet(surveyed.get(partition), unsurveyed::next)) {
                case ListOutcome.Keys page -> {
                    partitionsRead++;
                    if (!takeAll(partition, page)) {
                        // This partition has more, so the pages of further ones would be dropped again.
                        atOnce = 1;
                        return;
                    }
                }
                case ListOutcome.Failed failed -> {
                    if (partitionsRead == 0) {
                        throw new ReadFailedException(failed.failure(), failed.detail());
                    }
                    // This partition has failed, but earlier ones were listed. End the page before it: if the failure
                    // lasts, the client's next request begins here and reports it.
                    isCut = true;
                    return;
                }
                case ListOutcome.Buckets other -> throw new IllegalStateException("not a page of keys: " + other);
                case ListOutcome.Survey other -> throw new IllegalStateException("not a page of keys: " + other);
                case ListOutcome.Hinted other -> throw new IllegalStateException("not a page of keys: " + other);
                case ListOutcome.DueTables other -> throw new IllegalStateException("not a page of keys: " + other);
                case ListOutcome.Dots other -> throw new IllegalStateException("not a page of keys: " + other);
            }
        }
        long wanted = Math.min(
                partitionsFor(entriesLeft(), entriesOfWhole),
                partitionsFor(ReadWindow.PAGE_BYTES - valueBytes, bytesOfWhole));
        atOnce = (int) Math.max(1, Math.min(MAX_PARTITIONS_AT_ONCE, wanted));
    }

    /**
     * Estimates how many more partitions hold {@code left} entries or bytes, if the whole ones read so far held
     * {@code found}. With less than one per partition that is no basis, and the number just grows fourfold.
     */
    private long partitionsFor(long left, long found) {
        int whole = position.partition() - firstWholePartition;
        if (whole <= 0) {
            return 1;
        }
        return found < whole ? 4L * atOnce : left * whole / found;
    }

    /** Returns whether nothing of the partition is left to list. */
    private boolean takeAll(int partition, ListOutcome.Keys page) {
        int before = entries.size();
        for (ListOutcome.Entry entry : page.entries()) {
            long bytes = entry.value() == null
                    ? 0
                    : StateCodec.sizeHint(entry.value().versions());
            if (entries.size() >= position.limit() || !ReadWindow.fitsPage(valueBytes, bytes)) {
                // If nothing of this partition has fitted, the last entry is of an earlier one, and the position stays.
                if (entries.size() > before) {
                    position = position.behind(partition, entries.getLast().name());
                }
                isCut = true;
                return false;
            }
            entries.add(entry);
            valueBytes += bytes;
            if (partition >= firstWholePartition) {
                entriesOfWhole++;
                bytesOfWhole += bytes;
            }
        }
        // Null if the partition has no more keys in the range.
        FullName last = page.last();
        position = last == null ? position.at(partition + 1) : position.behind(partition, last);
        return last == null;
    }
}
