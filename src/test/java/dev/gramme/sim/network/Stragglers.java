package dev.gramme.sim.network;

import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds single messages for seconds, while later ones pass. A random delay of all messages nearly always hits the
 * commonest types. Here each chosen type has a turn of its own, so a message that a run sends only once is held too.
 */
public final class Stragglers {
    private static final long MIN_HOLD_NANOS = Timeline.SECOND / 2;

    /** Longer than the protocol's timeouts, and than the age at which simulated tombstones are purged. */
    private static final long MAX_HOLD_NANOS = 8 * Timeline.SECOND;

    private static final long MEAN_PAUSE_NANOS = Timeline.SECOND;
    private static final double TYPE_SHARE = 0.4;

    /** Below 1, so that the second of two rare messages may be the one that is held. */
    private static final double TURN_SHARE = 0.5;

    private final Randomness dice;
    private final long endNanos;

    /** By type of message, when the next one may be held. Only for lookups. */
    private final Map<Class<?>, Long> turnNanos = new HashMap<>();

    /** @param endNanos no message is held beyond this time */
    public Stragglers(Randomness dice, long endNanos) {
        this.dice = dice;
        this.endNanos = endNanos;
    }

    /** Returns for how long to hold the message; usually 0. */
    long holdNanos(Message message, long nowNanos) {
        long turn = turnNanos.computeIfAbsent(
                message.getClass(), type -> dice.fork(type.getName()).chance(TYPE_SHARE) ? 0 : Long.MAX_VALUE);
        if (nowNanos < turn || nowNanos + MIN_HOLD_NANOS > endNanos || !dice.chance(TURN_SHARE)) {
            return 0;
        }
        turnNanos.put(message.getClass(), nowNanos + dice.exponential(MEAN_PAUSE_NANOS));
        return dice.between(MIN_HOLD_NANOS, Math.min(MAX_HOLD_NANOS, endNanos - nowNanos));
    }

    boolean isOver(long nowNanos) {
        return nowNanos >= endNanos;
    }
}
