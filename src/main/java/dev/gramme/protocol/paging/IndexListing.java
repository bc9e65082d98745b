package dev.gramme.protocol.paging;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.index.IndexCursor;
import dev.gramme.protocol.index.IndexQuery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects one page of the values that a query of a secondary index finds. An instance serves one call of
 * {@link #read}.
 *
 * <p>The listing alternates between listing entries, as its {@link IndexCursor} directs, and reading their values where
 * that is needed. Indexes are updated asynchronously, so a value that was read and no longer matches its entry is left
 * out.
 *
 * <p>A page ends at the client's limit, at 1 MiB of values, or when half of the timeout is over. It is <i>cut</i>
 * earlier if there is no room for a value. The client gets a <i>position</i>, which says where in the index its next
 * page begins.
 */
public final class IndexListing {
    /** @param after the position at which the previous page ended; null for the first page */
    public record Request(
            IndexQuery query, @Nullable Bytes after, int limit, boolean withValues, RequestOptions options) {}

    private static final int READS_AT_ONCE = 16;

    private final LongSupplier clock;
    private final Reservation memory;
    private final int partitions;
    private final Request asked;
    private final IndexQuery query;

    /** Allows few reads at a time at first, and more if the values turn out to be small. */
    private final ReadWindow window = new ReadWindow();

    private final long beganNanos;
    private final List<ListOutcome.Entry> found = new ArrayList<>();
    /** The names in {@link #found}, kept only for an index over an array. */
    private final Set<FullName> names = new HashSet<>();

    private final IndexCursor cursor;
    private long valueBytes;
    /**
     * Whether this page has consumed an entry. Until then it must not end early, or the listing would never advance.
     */
    private boolean hasAdvanced;

    /** The position before the first entry for whose value there was no room; null if there is none. */
    private @Nullable Bytes cut;

    /**
     * An entry of the index, with its value.
     *
     * @param before the position at which the page ends without this entry; null if the page needs it to advance
     * @param outcome null if the value need not be read
     */
    private record Candidate(
            @Nullable Bytes before,
            FullName entry,
            Key key,
            @Nullable GetOutcome outcome,
            Reservation memory) {}

    /**
     * @param clock monotonic, in nanoseconds
     * @param memory is charged for the values
     * @param partitions the number of partitions of the ring
     */
    public IndexListing(LongSupplier clock, Reservation memory, int partitions, Request asked) {
        this.memory = memory;
        this.clock = clock;
        this.beganNanos = clock.getAsLong();
        this.partitions = partitions;
        this.asked = asked;
        this.query = asked.query();
        this.cursor = new IndexCursor(query, asked.after());
    }

    public List<ListOutcome.Entry> entries() {
        return found;
    }

    /** Behind this the next page begins; null on the last page. */
    public @Nullable Bytes position() {
        return cut != null ? cut : cursor.position();
    }

    /** Reads until the page is full, or half of its time is over. Fails with a {@link ReadFailedException}. */
    public Reading<IndexListing> read() {
        long nanos = clock.getAsLong() - beganNanos;
        boolean isLate = hasAdvanced
                && nanos > TimeUnit.MILLISECONDS.toNanos(asked.options().timeoutMillis()) / 2;
        if (cut != null
                || found.size() >= asked.limit()
                || valueBytes >= ReadWindow.PAGE_BYTES
                || isLate
                || cursor.isAtEnd()) {
            return Reading.of(this);
        }
        // The range of entries that the cursor needs next; null if it still has listed entries to hand out.
        KeyRange range = cursor.wanted();
        RequestOptions left = asked.options().after(nanos);
        return (range != null ? list(range, left) : readListedValues(left)).chain(done -> read());
    }

    private Reading<?> list(KeyRange range, RequestOptions left) {
        return Reading.list(new ListCommand.Keys(
                        range.firstPartition(partitions),
                        range,
                        asked.limit() - found.size(),
                        /* values= */ false,
                        left))
                .invoke(outcome -> {
                    if (outcome instanceof ListOutcome.Failed failed) {
                        throw new ReadFailedException(failed.failure(), failed.detail());
                    }
                    ListOutcome.Keys page = (ListOutcome.Keys) outcome;
                    cursor.listed(
                            page.entries().stream().map(ListOutcome.Entry::name).toList(), page.last());
                });
    }

    /**
     * Takes listed entries from the cursor, reads their values concurrently where that is needed, and adds them to the
     * page in the order of the index.
     */
    private Reading<?> readListedValues(RequestOptions left) {
        ReadAhead<Candidate> reads = new ReadAhead<>(memory);
        while (!cursor.isAtEnd()
                && cursor.wanted() == null
                && reads.size() < Math.min(window.size(READS_AT_ONCE), asked.limit() - found.size())) {
            Bytes before = hasAdvanced ? cursor.position() : null;
            FullName entry = cursor.next();
            hasAdvanced = true;
            // The key of the value that the entry points to; null if the entry turns out not to match the query.
            FullName name = entry == null ? null : query.valueOf(entry);
            if (entry == null || name == null) {
                continue;
            }
            // The value is read if the client wants it, or if the entry alone can't tell whether it matches.
            if (asked.withValues() || query.mustRead(entry)) {
                Key key = Key.of(query.bucket(), name, partitions);
                reads.add(charged -> {
                    Reservation part = charged.part();
                    return Reading.get(new GetCommand(key, left, part))
                            .map(outcome -> new Candidate(before, entry, key, outcome, part));
                });
            } else if (reads.size() == 0) {
                add(new ListOutcome.Entry(name, /* value= */ null));
            } else {
                // This entry needs no read, but queues behind those that do, to keep the order of the index.
                Key key = Key.of(query.bucket(), name, partitions);
                reads.addKnown(new Candidate(before, entry, key, /* outcome= */ null, Reservation.UNCOUNTED));
            }
        }
        return reads.results().invoke(values -> values.forEach(this::take));
    }

    /**
     * Adds a candidate, unless the page was cut before it. A lack of memory cuts the page here, if it has advanced. The
     * candidate's memory stays reserved only if its value is in the page.
     */
    private void take(Candidate candidate) {
        long bytesBefore = valueBytes;
        if (cut == null) {
            switch (candidate.outcome) {
                case null -> add(new ListOutcome.Entry(candidate.key.fullName(), /* value= */ null));
                case GetOutcome.Read read -> take(candidate, read);
                case GetOutcome.Failed failed
                when candidate.before != null && failed.equals(GetOutcome.NO_MEMORY) -> cut = candidate.before;
                case GetOutcome.Failed failed -> throw new ReadFailedException(failed.failure(), failed.detail());
            }
        }
        if (valueBytes == bytesBefore) {
            candidate.memory.release();
        }
    }

    private void take(Candidate candidate, GetOutcome.Read read) {
        int bytes = StateCodec.sizeHint(read.versions());
        window.ended(bytes);
        if (!ReadWindow.fitsPage(valueBytes, bytes)) {
            cut = candidate.before;
        } else if (query.isStillTrue(candidate.entry, candidate.key, read, partitions)) {
            add(new ListOutcome.Entry(candidate.key.fullName(), asked.withValues() ? read : null));
        } else if (!read.isConfirmed()) {
            // The value does not seem to match, but no owner has confirmed the read. Leaving it out could hide a match,
            // so fail.
            throw new ReadFailedException(
                    Failure.UNAVAILABLE, "no owner of a value that the index lists could be read");
        }
    }

    private void add(ListOutcome.Entry value) {
        // An index over an array may have several entries for one value. The page lists that value once.
        if (!query.index().isOverArray() || names.add(value.name())) {
            found.add(value);
            GetOutcome.Read read = value.value();
            valueBytes += read == null ? 0 : StateCodec.sizeHint(read.versions());
        }
    }
}
