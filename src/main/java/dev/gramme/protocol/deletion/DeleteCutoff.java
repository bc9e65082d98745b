package dev.gramme.protocol.deletion;

import dev.gramme.model.version.ActorLine;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;

/**
 * The moment at which a delete began. A bulk delete runs in the background for some time, and must remove the versions
 * that existed then but spare later ones.
 *
 * <p>Clocks are too inexact for that, so it uses dots. A node sometimes switches to a new actor, and {@link ActorLine}
 * tells whether one actor followed another at the same node.
 *
 * @param lastDots the highest counter of each actor at that moment, for the members and for nodes that had left the
 *     ring
 * @param wallMillis the time that decides for versions of unknown actors, in milliseconds since the epoch
 */
public record DeleteCutoff(CausalContext lastDots, long wallMillis) {
    /** Two nodes' times differ by at most twice the precision of the cluster's time, plus network delay. */
    public static final int SKEW_MILLIS = 250;

    /**
     * Whether this cutoff is after the version, so that the version existed then.
     *
     * <ul>
     *   <li>If its actor is in {@link #lastDots}, the counter decides.
     *   <li>If its actor preceded one of those on the same line, it existed; if it only followed one, it did not.
     *   <li>Otherwise its node has not answered, or has restarted in between, and its time decides.
     * </ul>
     */
    boolean isAfter(Version version) {
        long actor = version.dot().actor();
        long last = lastDots.counterOf(actor);
        if (last > 0) {
            return version.dot().counter() <= last;
        }
        boolean isLater = false;
        for (int i = 0; i < lastDots.size(); i++) {
            // A node may have reported several actors. If any of them follows this one, this one was no longer in use
            // at the cutoff, even if it follows another. So "later" is decided only after the loop.
            if (ActorLine.isLater(lastDots.actor(i), actor)) {
                return true;
            }
            isLater |= ActorLine.isLater(actor, lastDots.actor(i));
        }
        return !isLater && HybridLogicalClock.millis(version.time()) < wallMillis;
    }
}
