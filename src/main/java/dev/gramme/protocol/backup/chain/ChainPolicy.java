package dev.gramme.protocol.backup.chain;

import java.time.Duration;
import java.util.List;

/**
 * Bounds what a restore must read of a chain, and rewrites as little as possible for that.
 *
 * <p>A full copy is due after changes of twice the partition's size, so it adds half a byte to each changed byte. When
 * a chain has too many files, the increments that were merged least often become one. A change is merged once in the
 * first 2,000 increments, and twice in the first 45,000.
 */
public final class ChainPolicy {
    public static final int MAX_FILES = 64;
    /** A chain holds at most this many times the bytes of its current states. */
    public static final int MAX_GROWTH = 3;

    /**
     * One file of a chain. The sizes are those of uncompressed states.
     *
     * @param merges how often its oldest changes have been merged
     * @param addedBytes of the states in this file
     * @param liveBytes of the current states of the chain that ends with it
     */
    public record Link(int merges, long addedBytes, long liveBytes) {}

    /**
     * The next file follows the first {@code keptFiles} of the chain, and replaces the rest. With 0, it is a full copy.
     */
    public record Next(int keptFiles, int merges) {}

    private ChainPolicy() {}

    public static boolean isOvergrown(List<Link> chain) {
        return !chain.isEmpty()
                && chain.stream().mapToLong(Link::addedBytes).sum()
                        > MAX_GROWTH * chain.getLast().liveBytes();
    }

    /**
     * Whether a chain must give way to a full copy at its next change, because it would keep the states that are
     * replaced or deleted since {@code oldestMillis} for longer than backups are kept.
     */
    public static boolean isTooOld(long oldestMillis, long nowMillis, Duration keep) {
        return nowMillis - oldestMillis > keep.toMillis();
    }

    public static Next next(List<Link> chain) {
        if (isOvergrown(chain)) {
            return new Next(/* keptFiles= */ 0, /* merges= */ 0);
        }
        if (chain.size() < MAX_FILES) {
            return new Next(chain.size(), /* merges= */ 0);
        }
        // The chain has too many files. The next one replaces those at its end that were merged as often as the last.
        // These are the newest and least merged, so the older, larger increments are not rewritten each time. It never
        // replaces the full copy, which would mean storing the whole partition again.
        int fewest = chain.getLast().merges();
        int kept = chain.size();
        while (kept > 1 && chain.get(kept - 1).merges() == fewest) {
            kept--;
        }
        return new Next(kept, fewest + 1);
    }
}
