package dev.gramme.protocol.membership;

import java.util.concurrent.TimeUnit;

/**
 * The timings of failure detection and gossip, in milliseconds. The protocol is SWIM (Das et al. 2002) with the
 * extensions of Lifeguard (Dadgar et al. 2018).
 *
 * @param periodMillis SWIM's protocol period, in which one member is probed
 * @param directMillis if a ping is not answered within this time, other members are asked to ping too
 * @param probeMillis if no member gets an answer within this time, the target is suspected. It counts from the first
 *     ping, and is at least twice {@code directMillis}, so that the indirect pings get as long as the direct one
 * @param gossipMillis between two messages with fresh rumours
 * @param suspicionPeriods Lifeguard's alpha: how many periods a suspicion lasts that enough other members confirm,
 *     times the decimal logarithm of the number of members (at least 1)
 * @param suspicionStretch Lifeguard's beta: how many times longer a suspicion lasts that nobody confirms
 * @param exchangeMillis the least time between two syncs of the whole member table, which a node begins when another
 *     node's hash of that table differs from its own
 * @param joiningNodeMillis a process that members refuse, for example as misconfigured, stops only if it is younger
 *     than this and no member accepts it
 * @param joinMillis how long a node that has stored no access keys waits to learn them from most members, before it
 *     serves clients anyway
 * @param unansweredMillis if most members have accepted messages of this process for this long and none has answered,
 *     the process stops: the answers go to another process with its id, or to a wrong address. 0 means never, for
 *     transports that may lose messages without notice
 * @param forgetMillis nodes outside the ring that are down for this long are forgotten
 * @param lifeguard false for plain SWIM, to compare the two
 * @param zoneRoundTripMillis the round trip between zones that these timings allow for; 0 for a local network
 */
public record Timings(
        int periodMillis,
        int directMillis,
        int probeMillis,
        int gossipMillis,
        int suspicionPeriods,
        int suspicionStretch,
        int exchangeMillis,
        int joiningNodeMillis,
        int joinMillis,
        int unansweredMillis,
        int forgetMillis,
        boolean lifeguard,
        int zoneRoundTripMillis) {
    public static final Timings DEFAULT = new Timings(
            /* periodMillis= */ 250,
            /* directMillis= */ 150,
            /* probeMillis= */ 400,
            /* gossipMillis= */ 50,
            /* suspicionPeriods= */ 6,
            /* suspicionStretch= */ 3,
            /* exchangeMillis= */ 5_000,
            /* joiningNodeMillis= */ 10_000,
            /* joinMillis= */ 10_000,
            /* unansweredMillis= */ 0,
            /* forgetMillis= */ 3_600_000,
            /* lifeguard= */ true,
            /* zoneRoundTripMillis= */ 0);

    /**
     * The timings for a transport that reports what it can't deliver. The limit for unanswered messages is a whole
     * minute, because a peer that is starting on a busy machine may accept messages and answer none for a while.
     */
    public static final Timings CONNECTED = DEFAULT.withUnansweredMillis(60_000);

    public Timings {
        if (periodMillis < 1 || directMillis < 1 || probeMillis < 2 * directMillis) {
            throw new IllegalArgumentException("impossible timings: a period of " + periodMillis
                    + " ms, an answer expected within " + directMillis + " ms and, by way of others, " + probeMillis
                    + " ms (twice as long at least)");
        }
        if (gossipMillis < 1 || suspicionPeriods < 1 || suspicionStretch < 1 || exchangeMillis < 1) {
            throw new IllegalArgumentException("impossible timings: gossip each " + gossipMillis
                    + " ms, suspicions of " + suspicionPeriods + " periods or " + suspicionStretch
                    + " times as long, exchanges each " + exchangeMillis + " ms");
        }
    }

    public Timings withUnansweredMillis(int millis) {
        return new Timings(
                periodMillis,
                directMillis,
                probeMillis,
                gossipMillis,
                suspicionPeriods,
                suspicionStretch,
                exchangeMillis,
                joiningNodeMillis,
                joinMillis,
                millis,
                forgetMillis,
                lifeguard,
                zoneRoundTripMillis);
    }

    /**
     * Returns these timings for zones that are far apart. A ping may cross the link and return, and an indirect one may
     * do so twice. A suspicion and its refutation may each have to cross it twice too.
     */
    public Timings withZoneRoundTrip(int millis) {
        return new Timings(
                periodMillis,
                directMillis + millis,
                probeMillis + 3 * millis,
                gossipMillis,
                suspicionPeriods + Math.ceilDiv(2 * millis, periodMillis),
                suspicionStretch,
                exchangeMillis,
                joiningNodeMillis,
                joinMillis,
                unansweredMillis,
                forgetMillis,
                lifeguard,
                millis);
    }

    static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
