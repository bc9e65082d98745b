package dev.gramme.protocol.clock;

import dev.gramme.model.version.Now;
import dev.gramme.protocol.message.Message;

/**
 * One member's answer about the time, as {@linkplain ClusterTime offsets}. The member read its clock at some moment of
 * the round trip (Cristian 1989), so the answer only proves that the clock lies in a range.
 *
 * @param clock the estimate of its machine's clock, which is between {@code lowest} and {@code highest}
 * @param time the estimate of the time that it uses
 * @param isSet false if its clock shows a date that can't be right, as after a boot without a battery. It then abstains
 *     from the vote, or several such clocks could outvote the right ones
 * @param isPrompt whether the round trip was about as short as this link allows. A delayed answer has so wide a range
 *     that it would also seem to confirm a wrong clock
 */
record Reading(
        long clock,
        long lowest,
        long highest,
        long time,
        long doubtMillis,
        boolean isAgreed,
        boolean isSet,
        boolean isPrompt) {

    /** @param now this node's time when the reply arrived */
    static Reading of(Message.ClockReply reply, boolean isPrompt, Now now) {
        // The clock was read between the request and the reply. The extra millisecond covers the rounding of both
        // clocks.
        long lowest = ClusterTime.offsetOf(reply.clockMillis(), now.nanos()) - 1;
        long highest = ClusterTime.offsetOf(reply.clockMillis(), reply.sentNanos()) + 1;
        long correction = reply.timeMillis() - reply.clockMillis();
        return new Reading(
                estimate(lowest, highest, now),
                lowest,
                highest,
                estimate(lowest + correction, highest + correction, now),
                reply.doubtMillis(),
                reply.isAgreed(),
                reply.clockMillis() >= ClusterTime.EARLIEST_MILLIS,
                isPrompt);
    }

    /** Returns this node's own reading, which is exact. */
    static Reading own(ClusterTime time, Now machine) {
        long clock = ClusterTime.offsetOf(machine);
        return new Reading(
                clock,
                clock,
                clock,
                ClusterTime.offsetOf(time.at(machine)),
                time.doubtMillis(),
                time.isAgreed(),
                machine.wallMillis() >= ClusterTime.EARLIEST_MILLIS,
                /* isPrompt= */ true);
    }

    /** If this node's time is in the range, it is taken as exact, so that delays don't move it back and forth. */
    private static long estimate(long lowest, long highest, Now now) {
        long own = ClusterTime.offsetOf(now);
        return lowest <= own && own <= highest ? own : lowest + (highest - lowest) / 2;
    }

    long errorMillis() {
        return (highest - lowest) / 2;
    }

    /** Returns how far the member's clock is provably ahead of this offset; negative if it is behind. */
    long aheadOf(long offset) {
        return Math.clamp(offset, lowest, highest) - offset;
    }

    /** Whether the member's clock shows this offset. A delayed answer fits too many offsets to say so. */
    boolean vouchesFor(long offset) {
        return isPrompt && isSet && Math.abs(aheadOf(offset)) <= ClusterTime.RETURN_MILLIS;
    }
}
