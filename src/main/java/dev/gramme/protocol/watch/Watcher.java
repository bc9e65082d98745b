package dev.gramme.protocol.watch;

import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code gramme watch}. It keeps a read in flight for each shard, passes the events to a {@link Sink}, and
 * then saves the positions. So after a crash an event may be repeated, but is not skipped. Not thread-safe.
 */
public final class Watcher {
    /** Port: the process. Any method may throw, which ends the run. */
    public interface Host {
        /** Begins to read a shard, and repeats that until it has a result for {@link #poll}. */
        void request(int index, String position);

        /** Waits a moment for the result of a request; null if there is none yet. */
        @Nullable
        Result poll();

        /** As {@link ShardReader#startOf}, repeated until it has a result. */
        @Nullable
        Position startOf(Shard shard);

        /** Returns false once the command was asked to stop. Throws if another instance has taken over. */
        boolean goesOn();

        /** @param positions separated by commas */
        void save(String positions);
    }

    /** @param index of the shard among the positions */
    public record Result(int index, ShardRead read) {}

    /** Port: where the events go. */
    public interface Sink {
        /**
         * Returns how many events, from the first, it has handled; 0 to end the run without an error.
         *
         * @throws UndeliveredException if it gives up
         */
        int deliver(List<StreamEvent> events);

        /**
         * Whether a handler may still be at work, so that the next instance of the command must wait until this one's
         * claim on the saved positions (its lease) has expired.
         */
        default boolean isInFlight() {
            return false;
        }
    }

    /** Why a run has ended. Each {@code after} is a value for {@code --after}. */
    public sealed interface Outcome {
        /** It has delivered enough events, or was asked to stop. */
        record Stopped() implements Outcome {}

        /** @param after skips this event and no other */
        record Undelivered(UndeliveredException failure, StreamEvent event, String after) implements Outcome {}

        /**
         * The stream has ended, or no longer has a position.
         *
         * @param after continues with the oldest undelivered events that exist
         */
        record Gone(String reason, String after) implements Outcome {}
    }

    private final Host host;
    private final ShardReader reader;
    private final Sink sink;
    private final List<String> positions;
    private long left;
    private int openShards;

    /** Why a shard of an ended stream could not be read to its end. It is reported instead of that end. */
    private @Nullable String loss;

    /** @param count the most events to deliver */
    public Watcher(Host host, ShardReader reader, Sink sink, List<String> positions, long count) {
        this.host = host;
        this.reader = reader;
        this.sink = sink;
        this.positions = new ArrayList<>(positions);
        this.left = count;
        this.openShards = positions.size();
    }

    public Outcome run() {
        host.save(String.join(",", positions));
        for (int index = 0; index < positions.size(); index++) {
            host.request(index, positions.get(index));
        }
        while (left > 0 && host.goesOn()) {
            if (host.poll() instanceof Result result && take(result.index, result.read) instanceof Outcome outcome) {
                return outcome;
            }
        }
        return new Outcome.Stopped();
    }

    /** Returns null if the run goes on, as do the methods below. */
    private @Nullable Outcome take(int index, ShardRead read) {
        return switch (read) {
            case ShardRead.Events page -> deliver(index, page);
            case ShardRead.Ended ended -> close(ended.reason());
            case ShardRead.Gone gone -> lose(index, gone.reason());
        };
    }

    private @Nullable Outcome deliver(int index, ShardRead.Events page) {
        List<StreamEvent> events = page.events().stream().limit(left).toList();
        while (!events.isEmpty()) {
            int handled;
            try {
                handled = host.goesOn() ? sink.deliver(events) : 0;
            } catch (UndeliveredException failure) {
                StreamEvent event = events.getFirst();
                return new Outcome.Undelivered(failure, event, positionsWith(index, event.position()));
            }
            if (handled == 0) {
                return new Outcome.Stopped();
            }
            left -= handled;
            advance(index, events.get(handled - 1).position());
            events = events.subList(handled, events.size());
        }
        if (left > 0) {
            // Even a page without events may move the position, because a table's stream has no records for writes that
            // changed nothing.
            advance(index, page.next());
            host.request(index, page.next());
        }
        return null;
    }

    private void advance(int index, String position) {
        if (!positions.set(index, position).equals(position)) {
            host.save(String.join(",", positions));
        }
    }

    /**
     * One shard can't be continued, but the others may have undelivered events that {@code start} would pass over. In
     * the present stream, they keep their positions. Those of an ended stream are read to their end first.
     */
    private @Nullable Outcome lose(int index, String reason) {
        Shard shard = reader.shardOf(positions.get(index));
        // The shard belongs to the present stream. Without other shards, the plain keyword is advice enough.
        if (host.startOf(shard) instanceof Position start) {
            return new Outcome.Gone(
                    reason, positions.size() == 1 ? ShardReader.START : positionsWith(index, start.text()));
        }
        loss = reason;
        return close(reason);
    }

    private @Nullable Outcome close(String reason) {
        openShards--;
        return openShards > 0 ? null : new Outcome.Gone(loss == null ? reason : loss, ShardReader.START);
    }

    private String positionsWith(int index, String position) {
        List<String> changed = new ArrayList<>(positions);
        changed.set(index, position);
        return String.join(",", changed);
    }
}
