package dev.gramme.model.version;

/**
 * Chooses a node's next actor, which it needs whenever it may have forgotten writes. The ids are chosen so that they
 * show which actors belong to the same node, and which came first. A background delete uses that to spare the versions
 * that were written after it began.
 *
 * <p>A node that can't continue with its last actor when it starts takes a random id. If it needs another actor while
 * it runs, it takes a slightly higher one. Two random 64-bit ids are hardly ever that close.
 *
 * <p>A line must not fork, because the ids of two branches say nothing about their order. So a node continues the line
 * of an earlier boot only once it has resumed that boot's actor. Until then its disk may be a restored snapshot, after
 * which the line had already gone on.
 *
 * <p>The step is random too. Even if nobody notices such a snapshot, the node thus takes other actors than it took
 * after the snapshot, and never gives the same dot again.
 */
public final class ActorLine {
    private static final int STEP_BITS = 28;
    /**
     * Enough for some thousand steps. Actors that are further apart count as unrelated, and only the times of their
     * versions tell which came first.
     */
    private static final long MAX_DISTANCE = 1L << 40;

    private ActorLine() {}

    /** Returns the actor that follows {@code actor} at the same node. */
    public static long next(long actor, long random) {
        return actor + 1 + (random >>> (Long.SIZE - STEP_BITS));
    }

    /** Whether {@code later} followed {@code earlier} at the same node, directly or not. */
    public static boolean isLater(long later, long earlier) {
        long distance = later - earlier;
        return distance > 0 && distance <= MAX_DISTANCE;
    }
}
