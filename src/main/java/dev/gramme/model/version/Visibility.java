package dev.gramme.model.version;

/**
 * Whether a read would find a key, as far as one replica's state tells. Listings use it to leave out deleted keys, and
 * to find those keys for which only a quorum read can decide.
 */
public enum Visibility {
    /**
     * All siblings are values. If that is so at several replicas, it is so for their merged state too, because a merge
     * keeps some of these siblings and adds none.
     */
    VISIBLE,
    /** No sibling is a value: the key was deleted, or its value has expired. */
    HIDDEN,
    /** Some siblings are values and some are not; or the answer depends on the time, or on a merge. */
    UNCERTAIN;

    /**
     * Returns an answer that does not depend on the clock, and so can be stored with the state. It is
     * {@link #UNCERTAIN} if any sibling other than a stub has an expiry.
     */
    public static Visibility of(VersionSet state) {
        return of(state, /* wallMillis= */ 0);
    }

    /**
     * @param wallMillis the current time, against which expiries are checked; 0 to get {@link #UNCERTAIN} for any state
     *     with an expiry
     */
    public static Visibility of(VersionSet state, long wallMillis) {
        boolean isAnyValue = false;
        boolean isAnyOther = false;
        for (int i = 0; i < state.siblings().size(); i++) {
            Content content = state.siblings().get(i).content();
            if (wallMillis == 0 && content.expiresMillis() != 0 && !content.isStub()) {
                return UNCERTAIN;
            }
            boolean isValue = !content.tombstone() && !content.isExpired(wallMillis);
            isAnyValue |= isValue;
            isAnyOther |= !isValue;
        }
        return !isAnyValue && !mayOutlastSiblings(state) ? HIDDEN : isAnyOther ? UNCERTAIN : VISIBLE;
    }

    /** A version of a document has expired, but a concurrent one may hold a renewal, even if it is a tombstone. */
    private static boolean mayOutlastSiblings(VersionSet state) {
        return state.siblings().size() > 1
                && state.values().stream().anyMatch(value -> value.content().isOfDocument());
    }
}
