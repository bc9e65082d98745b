package dev.gramme.sim.history;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.replica.UnorderedWrites;

/** The buckets of every simulation, one for each conflict policy. */
public final class Bucket {
    public static final String SIBLINGS = "carts";
    public static final String LAST_WRITE_WINS = "caches";

    /** Has siblings, and an R or W of N that overlaps with the other. */
    public static final String CHOSEN = "tickets";

    /** Its documents have a history of their own: {@link Documents}. */
    public static final String DOCUMENTS = "profiles";

    /** Its keys have a history of their own: {@link StrongOperation}. */
    public static final String STRONG = "accounts";

    private static final String INDEXED = "orders.";
    private static final String STREAMED = "feed.";
    private static final String CONTESTED = "seats.";

    /** Becomes strong, with a history, while a member is cut off. */
    public static final String LATE_STRONG = STREAMED + "late-strong";

    /** Is strong, and gets a history while a member is cut off. */
    public static final String LATE_HISTORY = STREAMED + "late-history";

    /** Gets a stream of keys while a member is cut off. */
    public static final String LATE_PLAIN = STREAMED + "late-plain";

    /** Is emptied and becomes strong while a member misses both. */
    public static final String EMPTIED = STREAMED + "emptied";

    /** Is dropped again and again, and is strong at times. */
    public static final String DROPPED = STREAMED + "dropped";

    /** Exists only in another installation. */
    public static final String FOREIGN = "of-the-other-installation";

    private Bucket() {}

    /** A bucket with indexes for each conflict policy. Their values have no history: only the indexes are checked. */
    public static String indexed(ConflictPolicy policy) {
        return INDEXED + policy.text();
    }

    /** A bucket with a stream for each conflict policy. Only the streams are checked. */
    public static String streamed(ConflictPolicy policy) {
        return STREAMED + policy.text();
    }

    /** A bucket for each conflict policy, in which all writes have conditions. Only those are checked. */
    public static String contested(ConflictPolicy policy) {
        return CONTESTED + policy.text();
    }

    /** Whether this is an indexed, streamed or contested value, a table's item, or belongs to an index or a stream. */
    public static boolean isAboutIndexes(Key key) {
        return key.bucket().startsWith(INDEXED)
                || key.bucket().startsWith(STREAMED)
                || key.bucket().startsWith(CONTESTED)
                || key.bucket().equals(UnorderedWrites.BUCKET)
                || Entries.isHidden(key.bucket())
                || key.bucket().startsWith(TableBuckets.PREFIX);
    }

    public static boolean isStrong(Key key) {
        return key.bucket().equals(STRONG)
                || key.bucket().equals(LATE_STRONG)
                || key.bucket().equals(LATE_HISTORY)
                || key.bucket().equals(EMPTIED)
                || key.bucket().equals(DROPPED)
                || key.bucket().equals(Catalogue.AGREEMENTS)
                || (key.bucket().startsWith(TableBuckets.PREFIX) && key.bucket().endsWith("s"))
                || key.bucket().equals(ChangeStream.PAGES)
                || key.bucket().equals(streamed(ConflictPolicy.STRONG))
                || key.bucket().equals(Catalogue.TRANSACTIONS)
                || key.bucket().equals(Key.CONDITION_LOCKS)
                || key.bucket().equals(indexed(ConflictPolicy.STRONG));
    }

    public static boolean hasDocuments(Key key) {
        return key.bucket().equals(DOCUMENTS);
    }

    public static boolean isLastWriteWins(Key key) {
        return key.bucket().equals(LAST_WRITE_WINS);
    }
}
