package dev.gramme.protocol.changes;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ReadWindow;
import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.changes.ChangesOutcome.Event;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers one request of a client for the events of a change stream. It walks the pages from the client's
 * {@link Position} towards the latest one, until the answer is full. If a step fails, the client gets the events before
 * it.
 *
 * <p>The pages of a stream of keys only name the changed keys, so this class then reads their current values.
 */
final class PageRead {
    private static final Knob MAX_PAGES = new Knob("pages in an answer to a reader", 100, 2);

    /**
     * Each page takes a round trip. Across data centres, a reader that is far behind would otherwise always time out.
     */
    private static final long MAX_PAGES_NANOS = 500_000_000;

    private final long beganNanos;
    private final StreamClient requests;
    private final ChangeStreams.Query query;
    private final HeadWatch head;
    private final Consumer<ChangesOutcome> then;
    private final List<Event> events = new ArrayList<>();

    /** The memory for all values but the first. That one is charged to the query, as the answer can't do without it. */
    private final Reservation ahead;

    private Position position;
    private int bytes;
    /** Why the read has stopped early. It is the answer only if there are no events to return. */
    private @Nullable ChangesOutcome obstacle;

    PageRead(StreamClient requests, ChangeStreams.Query query, HeadWatch head, Consumer<ChangesOutcome> then) {
        this.beganNanos = requests.nowNanos();
        this.requests = requests;
        this.query = query;
        this.head = head;
        this.then = then;
        this.ahead = query.memory().part(ReadWindow.MAX_BYTES);
        this.position = query.from();
    }

    /**
     * Reads the next page, or goes on to the answer. If nodes have lost pages, the latest page says from which one on
     * the stream is intact ({@code first}). A position before that, or beyond the end, can't be continued.
     */
    void advance() {
        Page last = head.last();
        boolean isAtEnd = position.equals(last.behind(position.shard()));
        // A reader directly behind the head waits for a page that does not exist yet. Any other position beyond the
        // head lies in pages that were lost, whose numbers will be used again for other events.
        if (position.page() < last.link().first() || (position.page() > last.number() && !isAtEnd)) {
            stop(lost());
        } else if (isAtEnd
                || isFull()
                || (!events.isEmpty() && requests.nowNanos() - beganNanos >= MAX_PAGES_NANOS)
                || position.page()
                        == query.from().page() + requests.node.knobs().of(MAX_PAGES)) {
            readValues();
        } else {
            head.page(position.page(), query.memory(), this::stop, this::take);
        }
    }

    private ChangesOutcome lost() {
        return new ChangesOutcome.Gone("the stream no longer continues from " + position.text()
                + ", because nodes have lost its data or gone back to an older copy of it");
    }

    private boolean isFull() {
        return events.size() == query.limit() || bytes >= Page.MAX_BYTES;
    }

    /**
     * Adds the page's events from the position on. An expired page arrives as an empty one with the number 0. A
     * position beyond the entries of a page is invalid, except in the empty page that closes the shard: DynamoDB's
     * readers may ask for the events after its sequence number.
     */
    private void take(Page page) {
        if (page.number() != position.page()
                || (position.index() > page.entries().size() && !page.link().isLast())) {
            stop(new ChangesOutcome.Gone("the stream no longer has the changes after " + position.text()));
            return;
        }
        if (!page.continues(position)) {
            stop(lost());
            return;
        }
        Position following = page.behind(position.shard());
        position = page.at(position.shard(), position.index());
        while (!position.equals(following) && !isFull()) {
            Position at = position;
            Page.Entry entry = page.entries().get(at.index());
            position = page.at(at.shard(), at.index() + 1);
            ValueChange change = entry.change();
            GetOutcome.Read value = change == null || !query.wantsValues()
                    ? null
                    : GetOutcome.Read.ofStrongKey(change.after(), /* replies= */ 0);
            long millis = change == null ? page.wallMillis() : change.wallMillis();
            events.add(new Event(entry.key(), at, position, millis, value, change));
            bytes += entry.sizeBytes();
        }
        advance();
    }

    /** The reader gets the events so far, and meets the obstacle again with its next request. */
    private void stop(ChangesOutcome why) {
        obstacle = why;
        readValues();
    }

    /**
     * Reads the current values if the client wants them, and answers. The events of a history have their values
     * already.
     */
    private void readValues() {
        if (!query.wantsValues() || events.isEmpty() || events.getFirst().change() != null) {
            answer(events, position);
            return;
        }
        StreamClient.forEach(events.size(), head.valueBytes, this::readValue, begun -> {
            List<Event> read = eventsWithValues();
            answer(read, read.isEmpty() ? query.from() : read.getLast().next());
        });
    }

    /** Returns the events up to the first missing value, and no more than fill a page. */
    private List<Event> eventsWithValues() {
        List<Event> read = new ArrayList<>();
        long valueBytes = 0;
        for (Event event : events) {
            GetOutcome.Read value = event.value();
            if (value == null || valueBytes >= Page.MAX_BYTES) {
                break;
            }
            read.add(event);
            valueBytes += StateCodec.sizeHint(value.versions());
        }
        return read;
    }

    private void readValue(int index, LongConsumer ended) {
        Event event = events.get(index);
        Consumer<ChangesOutcome> otherwise = failed -> {
            obstacle = failed;
            // The answer must end before this event, so later values would be read in vain. Reporting the size of a
            // full page stops further reads.
            ended.accept(Page.MAX_BYTES);
        };
        requests.getValue(event.key(), index == 0 ? query.memory() : ahead, otherwise, read -> {
            events.set(
                    index,
                    new Event(event.key(), event.at(), event.next(), event.wallMillis(), read, /* change= */ null));
            int size = StateCodec.sizeHint(read.replicaState());
            // This estimate of a value's size falls slowly, or one small value would let the next read ask for many
            // large ones at once.
            head.valueBytes = Math.max(size, head.valueBytes - head.valueBytes / 32);
            ended.accept(size);
        });
    }

    private void answer(List<Event> found, Position next) {
        then.accept(
                found.isEmpty() && obstacle != null
                        ? obstacle
                        : new ChangesOutcome.Found(found, next, head.endsAt(next)));
    }
}
