package dev.gramme.sim.network;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Holds up the first forwarded duplicate of chosen writes, as a connection does that loses its packets for a while. */
public final class LateForwards {
    private final Timeline timeline;
    private final SortedMap<Bytes, Long> delayNanos = new TreeMap<>();
    private final SortedMap<Bytes, Runnable> held = new TreeMap<>();

    LateForwards(Timeline timeline) {
        this.timeline = timeline;
    }

    public void delay(Bytes idempotencyKey, long nanos) {
        delayNanos.put(idempotencyKey, nanos);
    }

    /** Sends all duplicates that are still held up. */
    public void end() {
        delayNanos.clear();
        List.copyOf(held.keySet()).forEach(this::release);
    }

    /** Runs {@code transmit} now, or after the message's delay. */
    void pass(Message message, Runnable transmit) {
        Bytes key = message instanceof Message.CoordinatePut put && put.command() instanceof PutCommand command
                ? command.action().idempotencyKey()
                : Bytes.EMPTY;
        if (delayNanos.remove(key) instanceof Long nanos) {
            held.put(key, transmit);
            timeline.after(nanos, () -> release(key));
        } else {
            transmit.run();
        }
    }

    private void release(Bytes key) {
        if (held.remove(key) instanceof Runnable transmit) {
            transmit.run();
        }
    }
}
