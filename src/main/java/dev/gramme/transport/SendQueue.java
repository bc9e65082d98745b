package dev.gramme.transport;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The encoded messages that wait for the socket of one peer. Many threads add messages, and one event loop takes them.
 *
 * <p>There is a lane for each {@link MessagePriority}, each with its own limit in bytes, so that none takes the room of
 * another. More urgent lanes are emptied first. But after several batches without a transfer, one that waits comes
 * first, so that transfers on a busy node are slow but never stuck.
 */
final class SendQueue {
    /** The limit for messages between members, which are few and small. */
    static final long MAX_CONTROL_BYTES = 1 << 20;
    /** After this many batches in a row without a waiting transfer, a transfer comes first. */
    static final int MAX_SKIPPED_TRANSFERS = 7;

    /** @param message returned to its sender if it can't be sent */
    private record QueuedMessage(Message message, Bytes encoded) {
        long cost() {
            return encoded.size() + (long) BatchFormat.OVERHEAD_BYTES_PER_MESSAGE;
        }
    }

    private static final class Lane {
        private final long maxBytes;
        private final Queue<QueuedMessage> messages = new ConcurrentLinkedQueue<>();
        private final AtomicLong bytes = new AtomicLong();

        Lane(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        boolean offer(QueuedMessage next) {
            int more = next.encoded().size();
            long before = bytes.getAndAdd(more);
            if (before > 0 && before + more > maxBytes) {
                bytes.addAndGet(-more);
                return false;
            }
            messages.add(next);
            return true;
        }

        @Nullable
        QueuedMessage poll() {
            QueuedMessage next = messages.poll();
            if (next != null) {
                bytes.addAndGet(-next.encoded().size());
            }
            return next;
        }
    }

    /** Collects the messages for one frame. */
    private final class BatchBuilder {
        private final int maxBytes;
        private final List<Bytes> batch = new ArrayList<>();
        private long taken;

        BatchBuilder(int maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** @return whether any message was taken */
        boolean takeFrom(Lane lane, int maxMessages) {
            int before = batch.size();
            QueuedMessage next = lane.messages.peek();
            while (next != null
                    && batch.size() - before < maxMessages
                    && (batch.isEmpty() || taken + next.cost() <= maxBytes)) {
                lane.poll();
                taken += next.cost();
                batch.add(next.encoded());
                next = lane.messages.peek();
            }
            return batch.size() > before;
        }
    }

    private final Lane members = new Lane(MAX_CONTROL_BYTES);
    private final Lane keys;
    private final Lane transfers;
    private int skippedTransfers;

    SendQueue(long maxBytes) {
        this.keys = new Lane(maxBytes);
        this.transfers = new Lane(Math.max(1, maxBytes / 2));
    }

    /** @return false if the lane of this message is full. An empty lane accepts one message of any length */
    boolean offer(Message message, Bytes encoded) {
        Lane lane = switch (MessagePriority.of(message)) {
            case MEMBERS -> members;
            case KEYS -> keys;
            case TRANSFERS -> transfers;
        };
        return lane.offer(new QueuedMessage(message, encoded));
    }

    /** Returns the next messages, up to {@code maxBatchBytes} or a single one; empty if none waits. */
    List<Bytes> takeBatch(int maxBatchBytes) {
        BatchBuilder builder = new BatchBuilder(maxBatchBytes);
        boolean transfersTaken = skippedTransfers >= MAX_SKIPPED_TRANSFERS && builder.takeFrom(transfers, 1);
        builder.takeFrom(members, Integer.MAX_VALUE);
        builder.takeFrom(keys, Integer.MAX_VALUE);
        transfersTaken |= builder.takeFrom(transfers, Integer.MAX_VALUE);
        skippedTransfers = transfersTaken || transfers.messages.isEmpty() ? 0 : skippedTransfers + 1;
        return builder.batch;
    }

    /** Removes all messages. */
    void drain(Consumer<Message> gone) {
        for (Lane lane : List.of(members, keys, transfers)) {
            for (QueuedMessage next = lane.poll(); next != null; next = lane.poll()) {
                gone.accept(next.message());
            }
        }
    }

    boolean isEmpty() {
        return members.messages.isEmpty() && keys.messages.isEmpty() && transfers.messages.isEmpty();
    }

    long bytes() {
        return members.bytes.get() + keys.bytes.get() + transfers.bytes.get();
    }
}
