package dev.gramme.sim.history;

import dev.gramme.ring.Key;

/** The buckets of every simulation, one for each conflict policy. */
public final class Bucket {
    public static final String SIBLINGS = "carts";
    public static final String LAST_WRITE_WINS = "caches";

    /** Its documents have a history of their own: {@link Documents}. */
    public static final String DOCUMENTS = "profiles";

    /** Its keys have a history of their own: {@link StrongOperation}. */
    public static final String STRONG = "accounts";

    private Bucket() {}

    public static boolean isStrong(Key key) {
        return key.bucket().equals(STRONG);
    }

    public static boolean hasDocuments(Key key) {
        return key.bucket().equals(DOCUMENTS);
    }

    public static boolean isLastWriteWins(Key key) {
        return key.bucket().equals(LAST_WRITE_WINS);
    }
}
