package dev.gramme.protocol.changes;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.changes.WaitingKeys.Waiting;
import dev.gramme.protocol.core.client.RetryPolicy;
import dev.gramme.protocol.core.history.UnsentChanges;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Collects the entries for the next page of a history, by reading the {@link UnsentChanges} of the keys that the
 * {@link Publisher} has picked for it.
 *
 * <p>Each read reserves a part of the page, and gets no more than that. So the answers in flight fit into the page, and
 * a large change is sent to the publisher only once.
 *
 * <p>A busy node may admit only the first few reads. The page then ends early, and the refused keys come first in the
 * next one. Failing them would make their owners repeat whole batches of notices, whose first keys would again take all
 * the room.
 */
final class PageFill {
    /** A key whose first change exceeds its share answers with the size, and is read again. */
    private static final int MIN_SHARE_BYTES = Page.MAX_BYTES / 128;

    /** No further reads begin once the page has this size, because the rest would allow only a few at a time. */
    private static final int ENOUGH_BYTES = Page.MAX_BYTES * 3 / 4;

    /**
     * @param finished the keys whose announced changes are all in this page, so that their notices can be confirmed
     * @param unfinished those that have further changes
     * @param unread those for which the page or the node has no room
     */
    record Result(List<Page.Entry> entries, List<Waiting> finished, List<Waiting> unfinished, List<Waiting> unread) {}

    private final StreamClient requests;
    private final Consumer<Result> then;
    private final int maxEntries;
    private final int shareBytes;

    /** In their original order, so that the oldest keys come first in the next page. */
    private final List<Waiting> keys;

    private final Deque<Waiting> unread;
    private final List<Page.Entry> entries = new ArrayList<>();
    private final List<Waiting> finished = new ArrayList<>();
    private final List<Waiting> unfinished = new ArrayList<>();
    /** The keys whose reads were refused as overloaded, even after retries. Only for lookups. */
    private final Set<Waiting> refused = new HashSet<>();

    private int usedBytes;
    /** The sum of the limits of the reads in flight, so 0 exactly if there are none. */
    private int reservedBytes;

    PageFill(List<Waiting> keys, int maxEntries, StreamClient requests, Consumer<Result> then) {
        this.requests = requests;
        this.then = then;
        this.keys = keys;
        this.maxEntries = maxEntries;
        this.shareBytes = Math.max(MIN_SHARE_BYTES, Page.MAX_BYTES / Math.max(1, keys.size()));
        this.unread = new ArrayDeque<>(keys);
    }

    /** Begins as many reads as the page has room for, and hands over the result when none is left in flight. */
    void advance() {
        while (!unread.isEmpty() && refused.isEmpty() && hasRoomForRead()) {
            read(unread.removeFirst());
        }
        if (reservedBytes == 0) {
            failLeadingRefusals();
            Set<Waiting> left = new HashSet<>(unread);
            left.addAll(refused);
            then.accept(new Result(
                    entries,
                    finished,
                    unfinished,
                    keys.stream().filter(left::contains).toList()));
        }
    }

    /**
     * Fails the refused keys at the front of the page. No other key was ahead of them, so another turn would not help,
     * and they could stay at the front forever.
     */
    private void failLeadingRefusals() {
        for (Waiting key : keys) {
            if (!refused.remove(key)) {
                return;
            }
            key.end(/* isPublished= */ false);
        }
    }

    private boolean hasRoomForRead() {
        return roomBytes() > 0 && usedBytes < ENOUGH_BYTES && entries.size() < maxEntries;
    }

    private int roomBytes() {
        return Page.MAX_BYTES - usedBytes - reservedBytes;
    }

    /**
     * Returns how many bytes a read may bring. If an earlier read has told what is left at the key, the limit has room
     * at least for its next change, even beyond the size of the page.
     */
    private int limitFor(Waiting key) {
        return key.rest instanceof UnsentChanges.Rest known
                ? Math.max(known.nextBytes(), Math.min(roomBytes(), Math.max(shareBytes, known.bytes())))
                : Math.max(MIN_SHARE_BYTES, Math.min(roomBytes(), shareBytes));
    }

    private void read(Waiting key) {
        int limit = limitFor(key);
        reservedBytes += limit;
        // A trim removes a key's changes up to a given one. With null it removes nothing, and returns the oldest ones.
        requests.trim(key.key, new Action.Trim(/* last= */ null, limit), outcome -> {
            reservedBytes -= limit;
            if (outcome instanceof PutOutcome.Written written
                    && written.returnedValue() instanceof Content returnedValue) {
                add(key, UnsentChanges.Oldest.decode(returnedValue.value()));
            } else if (RetryPolicy.isOverload(outcome)) {
                refused.add(key);
            } else {
                // The key can't be read now. Fail its notices, so that its owners send them again, and fill the page
                // with the other keys.
                key.end(/* isPublished= */ false);
            }
            advance();
        });
    }

    /**
     * Adds a key's changes to the page. The key is finished once the page has all its changes, or {@code lastNoticed}:
     * the newest change at the first read after its notices. Later changes bring notices of their own, so a busy key
     * finishes too.
     */
    private void add(Waiting key, UnsentChanges.Oldest oldest) {
        key.rest = oldest.rest();
        if (key.lastNoticed == null && key.rest != null) {
            key.lastNoticed = key.rest.newest();
        } else if (key.lastNoticed == null && !oldest.changes().isEmpty()) {
            key.lastNoticed = oldest.changes().getLast().id();
        }
        int count = Math.min(oldest.changes().size(), maxEntries - entries.size());
        boolean isFinished = oldest.areAll() && count == oldest.changes().size();
        for (ValueChange change : oldest.changes().subList(0, count)) {
            entries.add(new Page.Entry(key.key, change));
            usedBytes += entries.getLast().sizeBytes();
            isFinished |= change.id().equals(key.lastNoticed);
        }
        if (isFinished) {
            finished.add(key);
        } else if (count > 0) {
            unfinished.add(key);
        } else {
            // None of its changes has fitted. It is read again with a larger limit, or comes first in the next page.
            unread.addFirst(key);
        }
    }
}
