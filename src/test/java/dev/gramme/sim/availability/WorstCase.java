package dev.gramme.sim.availability;

/**
 * The time that a request takes if it tries all hindered nodes first. The protocol's timeouts are repeated here on
 * purpose, so that a longer one is noticed. All times are in milliseconds.
 *
 * @param roundTrip the longest between two unhindered nodes
 * @param far what the protocol adds to its timeouts for other sites
 * @param delay how much longer the slowest node takes for which the request waits
 * @param silentOwners hindered owners that were asked and may not answer
 * @param silentOthers the same for other nodes, if they may be asked before the quorum is complete, and for owners that
 *     a put has asked {@linkplain LaterAttempts later}
 * @param refusing hindered nodes that answer at once
 */
record WorstCase(long roundTrip, long far, long delay, int silentOwners, int silentOthers, int refusing) {
    private static final long REPLICA_TIMEOUT = 400;
    private static final long HEDGE = 20;
    private static final long RIVAL_PAUSE = 160;
    private static final long LATE_TIMER = 50;

    /** On a fast, calm network, neither rivals nor a ring change may hold up a strong request for this long. */
    private static final long AMPLE = 2_000;

    /** Slow reads and fsyncs of healthy disks, or a document's wait for its previous version. */
    private static final long LOCAL_WORK = 150;

    /**
     * The inputs of the asked node's timeout for a silent proposer.
     *
     * @param nodeTimeout the timeout that the request carries, which is longer than the client's if that gives up early
     * @param underLoad how long the load let a healthy proposer take; 0 without load
     * @param progress when a silent proposer last reported progress; negative if none did
     */
    record Takeover(long nodeTimeout, long underLoad, long progress) {}

    /**
     * See {@code ForwardAttempt.timeoutMillis} and {@code VersionSender.startTimer}.
     *
     * @param waitUnderLoad when a coordinator with {@link SlowReplicas} could turn to its last node; else 0
     */
    boolean putEndsWithin(
            long timeout, boolean isForwarded, int silentCoordinators, boolean needsLastResorts, long waitUnderLoad) {
        // Each refusal takes a round trip, and so does an offer that has ended on its way.
        long left = timeout - (isForwarded ? (refusing + 2) * roundTrip + delay : 0);
        for (int i = 0; i < silentCoordinators; i++) {
            left = left / 2 - LATE_TIMER;
        }
        long coordination = roundTrip + delay;
        if (needsLastResorts) {
            int timeouts = Math.min(1, silentOwners) + silentOthers;
            long idleWait = timeouts * replicaTimeout();
            long loadedWait = Math.min(waitUnderLoad, longestWaitUnderLoad(timeout, timeouts));
            coordination += refusing * roundTrip + Math.max(idleWait, loadedWait);
        }
        // The asked node may give up on a working coordinator after half of the time, and begin again itself.
        return left >= (isForwarded ? 2 * coordination : coordination + roundTrip) + LOCAL_WORK;
    }

    /** How long a put waits for a silent replica without load. */
    long replicaTimeout() {
        return REPLICA_TIMEOUT + far + LATE_TIMER;
    }

    /** Under load, each timeout takes at most three quarters of the remaining time. */
    private static long longestWaitUnderLoad(long timeout, int timeouts) {
        long left = timeout;
        for (int i = 0; i < timeouts; i++) {
            left = left / 4 - LATE_TIMER;
        }
        return timeout - left;
    }

    /**
     * A silent proposer costs at most half of the remaining time, or a timeout from its last report of progress. Only
     * under load does it cost more than half of the time that the client still waits. Then the next one ends its
     * current round, and needs two polls.
     *
     * @param rivalBallots each makes a proposer pause and begin again, but the growing pauses must end a duel
     */
    boolean proposalEndsWithin(long timeout, Takeover takeover, int rivalBallots) {
        long left = timeout - refusing * roundTrip;
        for (int i = 0; i < silentOwners; i++) {
            long reported = i == 0 && takeover.progress >= 0 ? takeover.progress + REPLICA_TIMEOUT + 4 * far : 0;
            long leftAtNode = left + takeover.nodeTimeout - timeout;
            long loaded = Math.min(leftAtNode / 2, takeover.underLoad + 4 * far);
            left -= Math.max(Math.max(reported, loaded), Math.max(left / 2, 4 * far)) + LATE_TIMER;
        }
        return left >= proposalMillis(rivalBallots);
    }

    /**
     * Whether a strong request must be decided once all nodes agree on who is up, whatever rivals and ring changes do.
     * A change that moves the key to another proposer may cost one duel, which takes longer between distant nodes. If a
     * rival has appeared, the timeout must have room for that duel, but for no second one.
     */
    boolean isAmple(long timeout, int rivalBallots) {
        return timeout >= Math.max(AMPLE, rivalBallots == 0 ? 0 : proposalMillis(1));
    }

    private long proposalMillis(int rivalBallots) {
        long poll = roundTrip + delay;
        long duel = Math.min(rivalBallots * (RIVAL_PAUSE + 2 * far + 2 * poll), 4 * RIVAL_PAUSE + 20 * poll);
        return 5 * poll + duel + LOCAL_WORK;
    }

    /** See {@code GetSchedule}. A digest that differs costs a second round trip. */
    boolean getEndsWithin(long timeout) {
        long beforeFallbacks = Math.min(REPLICA_TIMEOUT + far, timeout / 2);
        long hedges = (silentOwners + silentOthers) * (HEDGE + LATE_TIMER + roundTrip);
        return timeout >= beforeFallbacks + hedges + (refusing + 2) * roundTrip + 2 * delay + LOCAL_WORK;
    }

    /**
     * Returns by when a get has repeated a request that was lost at this age. It repeats after one, three and seven
     * timeouts, but skips a request that is too young.
     */
    static long repeatMillis(long ageMillis, long far) {
        long timeout = REPLICA_TIMEOUT + far;
        long repeat = 3 * timeout;
        while (repeat < 2 * ageMillis + timeout) {
            repeat = 2 * repeat + timeout;
        }
        return repeat + 3 * LATE_TIMER;
    }
}
