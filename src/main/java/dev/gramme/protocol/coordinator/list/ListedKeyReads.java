package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last step of a listing. The owners' pages have been merged into one, and this class reads those of its keys on
 * which they differ, or all keys if the client wants their values or the bucket is strong. {@link PageCompletion}
 * answers a read from the page if it can, and otherwise with a get. A few reads run at a time, and keys that turn out
 * to have no value are left out.
 *
 * <p>The page ends early if its values are large, if time runs short, or before the first key for which there is no
 * memory, or no room among the requests in flight. The client then continues with the next page.
 */
final class ListedKeyReads {
    private static final Knob MAX_IN_FLIGHT = new Knob("reads of listed keys", 16, 1);

    private final KeyPage page;
    private final boolean withValues;
    private final boolean readsAll;
    /** After this time the page ends early, so that the client has it before its deadline. */
    private final long untilNanos;

    private final PageCompletion getter;
    private final Reservation memory;

    /**
     * The part of {@link #memory} for all keys but the first. Only the first key is needed for the listing to advance.
     */
    private final Reservation readAheadMemory;

    /** Limits the gets in flight by the sizes of the values seen so far. */
    private final ReadWindow window = new ReadWindow();

    /** By position in the page: keys of which a get has found no value. */
    private final BitSet withoutValue = new BitSet();
    /** By position in the page, what the gets have found, if the client wants that. */
    private final GetOutcome.@Nullable Read[] found;

    /** The position at which the page ends at the latest. */
    private int end;

    /** The position of the first key that has not been looked at. */
    private int next;

    private int inFlight;
    private long valueBytes;

    /** True during {@link #startGets}, which a get that is answered at once calls again. */
    private boolean isStarting;

    /** Whether no further get will begin, because the page is done or ends early. */
    private boolean hasStartedAll;

    private GetOutcome.@Nullable Failed failure;

    ListedKeyReads(KeyPage page, ListCommand.Keys command, boolean readsAll, long untilNanos, PageCompletion getter) {
        this.page = page;
        this.withValues = command.values();
        this.readsAll = readsAll;
        this.untilNanos = untilNanos;
        this.getter = getter;
        this.memory = command.memory();
        this.readAheadMemory = memory.part(ReadWindow.MAX_BYTES);
        this.end = page.keys().size();
        this.found = new GetOutcome.Read[page.keys().size()];
    }

    /**
     * Begins as many gets as may be in progress.
     *
     * @param then runs after each of them has ended
     */
    void startGets(GetRequest.Requester then, EventContext event) {
        if (isStarting) {
            // A get was answered at once, while others are being begun.
            return;
        }
        isStarting = true;
        int maxInFlight = event.knob(MAX_IN_FLIGHT);
        while (inFlight < (readsAll ? window.size(maxInFlight) : maxInFlight) && isMoreWanted(event)) {
            int position = next++;
            KeyPage.ListedKey key = page.keys().get(position);
            // A key is certain if all pages agree that it has a value.
            if (readsAll || !key.certain()) {
                inFlight++;
                startGet(position, key, then, event);
            }
        }
        isStarting = false;
        hasStartedAll = !isMoreWanted(event);
    }

    private void startGet(int position, KeyPage.ListedKey key, GetRequest.Requester then, EventContext event) {
        Reservation ofKey = (position == 0 ? memory : readAheadMemory).part();
        GetRequest.Requester requester = new GetRequest.Requester() {
            @Override
            public void answer(GetOutcome outcome, EventContext at) {
                if (!withValues) {
                    ofKey.release();
                }
                ended(position, outcome);
                then.answer(outcome, at);
            }

            @Override
            public boolean getsOthersNext() {
                return true;
            }
        };
        getter.get(key, ofKey, requester, event);
    }

    /** Whether to go on with the next key. The first one ignores the limits, so that every page makes progress. */
    private boolean isMoreWanted(EventContext event) {
        return failure == null
                && next < end
                && (next == 0 || (valueBytes < ReadWindow.PAGE_BYTES && event.nanos() < untilNanos));
    }

    private void ended(int position, GetOutcome outcome) {
        inFlight--;
        switch (outcome) {
            // An owner has listed the key, but no owner has confirmed the get, which has found nothing. Leaving the key
            // out could hide a value, so the page fails.
            case GetOutcome.Read read
            when !read.isConfirmed() && read.versions().isEmpty() -> failure = GetOutcome.UNCONFIRMED;
            case GetOutcome.Read read -> {
                withoutValue.set(position, read.visible().values().isEmpty());
                long bytes = StateCodec.sizeHint(read.versions());
                window.ended(bytes);
                if (withValues) {
                    found[position] = read;
                    valueBytes += bytes;
                }
            }
            // There is no room for this key now, so the page ends before it. If it is the first, the listing would not
            // advance, so that fails below.
            case GetOutcome.Failed failed
            when position > 0 && (failed.equals(GetOutcome.NO_MEMORY) || failed.failure() == Failure.OVERLOADED) ->
                end = Math.min(end, position);
            case GetOutcome.Failed failed -> failure = failed;
        }
    }

    /** The page, or why it can't be answered; null while gets are in progress. */
    @Nullable
    ListOutcome outcome() {
        if (failure != null) {
            return new ListOutcome.Failed(failure.failure(), failure.detail());
        }
        if (isStarting || inFlight > 0 || !hasStartedAll) {
            return null;
        }
        int count = Math.min(next, end);
        List<ListOutcome.Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (!withoutValue.get(i)) {
                entries.add(new ListOutcome.Entry(page.keys().get(i).name(), found[i]));
            }
        }
        boolean isCut = count < found.length;
        return new ListOutcome.Keys(entries, isCut ? page.keys().get(count - 1).name() : page.last());
    }
}
