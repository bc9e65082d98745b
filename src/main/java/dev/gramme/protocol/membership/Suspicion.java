package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.Set;
import java.util.TreeSet;

/**
 * The timer for a suspect. Unless it announces that it is alive before the time is up, it is declared down. The time is
 * long at first, and shorter with each other member that independently suspects the same node, because then the accuser
 * is less likely to be the slow one.
 *
 * <p>Each such further accuser is a <em>confirmation</em>. By the Lifeguard paper (Dadgar et al. 2018, IV.B), with C
 * confirmations of the K that are wanted, the time is {@code max - (max - min) log(C+1) / log(K+1)}.
 */
final class Suspicion {
    /** Lifeguard's K: more confirmations change nothing. */
    static final int CONFIRMATIONS = 3;

    private final Set<NodeId> accusers = new TreeSet<>();
    private final long minNanos;
    private final long maxNanos;
    private final int confirmationsWanted;
    private long sinceNanos;

    /** @param members the number of members, this node included */
    Suspicion(NodeId accuser, int members, Timings timings, long nowNanos) {
        double scale = Math.max(1, Math.log10(Math.max(1, members)));
        minNanos = (long) (Timings.nanos(timings.periodMillis()) * timings.suspicionPeriods() * scale);
        maxNanos = timings.lifeguard() ? minNanos * timings.suspicionStretch() : minNanos;
        // The suspect and the first accuser can't confirm.
        confirmationsWanted = Math.min(CONFIRMATIONS, Math.max(0, members - 2));
        accusers.add(accuser);
        sinceNanos = nowNanos;
    }

    /** Adds a confirmation. Returns false if it changes nothing and need not be passed on. */
    boolean confirm(NodeId accuser) {
        return accusers.size() <= confirmationsWanted && accusers.add(accuser);
    }

    boolean isExpired(long nowNanos) {
        return nowNanos - endNanos() >= 0;
    }

    long endNanos() {
        return sinceNanos + timeoutNanos();
    }

    long timeoutNanos() {
        if (confirmationsWanted == 0) {
            return minNanos;
        }
        double share = Math.log(accusers.size()) / Math.log(confirmationsWanted + 1);
        return maxNanos - (long) ((maxNanos - minNanos) * Math.min(1, share));
    }

    /** Extends the deadline, because this node was paused and could not have received a refutation. */
    void extendDeadlines(long nanos) {
        sinceNanos += nanos;
    }
}
