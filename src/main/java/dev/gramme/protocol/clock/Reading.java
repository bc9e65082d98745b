package dev.gramme.protocol.clock;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.message.Message;

/**
 * One member's answer about the time, as {@linkplain ClusterTime offsets}.
 *
 * @param clock of its machine's clock
 * @param time of the time that it uses
 * @param isSet false if its clock shows a date that can't be right
 */
record Reading(long clock, long time, long doubtMillis, boolean isAgreed, boolean isSet) {

    /** @param now this node's time when the reply arrived */
    static Reading of(Message.ClockReply reply, Now now) {
        return new Reading(
                offsetOf(reply.clockMillis(), reply.sentNanos(), now),
                offsetOf(reply.timeMillis(), reply.sentNanos(), now),
                reply.doubtMillis(),
                reply.isAgreed(),
                reply.clockMillis() >= ClusterTime.EARLIEST_MILLIS);
    }

    /**
     * The member read its clock at some moment of the round trip (Cristian 1989). If this node's time fits that, it is
     * taken as exact, so that network delays don't move it back and forth.
     */
    private static long offsetOf(long millis, long sentNanos, Now now) {
        long lowest = ClusterTime.offsetOf(millis, now.nanos()) - 1;
        long highest = ClusterTime.offsetOf(millis, sentNanos) + 1;
        long own = ClusterTime.offsetOf(now);
        return lowest <= own && own <= highest ? own : lowest + (highest - lowest) / 2;
    }
}
