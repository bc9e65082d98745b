package dev.gramme.protocol.tombstone.model;

import dev.gramme.protocol.tombstone.model.PurgeModel.Trouble;

/** The rules of the protocol. The test breaks each in turn, to prove that the model notices. */
enum Rule {
    /** All owners confirm before any member adopts the new fence. */
    CONFIRM_BEFORE_PROMISE(Trouble.NONE, 16),
    /** Every member must promise, not only the owners. */
    ALL_MEMBERS_PROMISE(Trouble.RESTARTS, 220),
    /** A member promises only when its requests with lower fences are over. */
    OLD_REQUESTS_ARE_OVER(Trouble.NONE, 20),
    /** A member promises only when it keeps no hint. */
    NO_HINT_IS_KEPT(Trouble.NONE, 53),
    /** An owner merges nothing older than its last purge. */
    OWNERS_REFUSE_OLD_FENCES(Trouble.NONE, 77),
    /** A fallback keeps no hint older than its promise. */
    FALLBACKS_REFUSE_OLD_FENCES(Trouble.NONE, 7),
    /**
     * A read counts no answer older than a purge that it has heard of, and its repairs carry the lowest fence of the
     * answers it used.
     */
    OLD_ANSWERS_DO_NOT_COUNT(Trouble.OLD_DISK, 6473),
    /** A promise is on the disk before the leader hears of it. */
    PROMISES_ARE_DURABLE(Trouble.RESTARTS, 1),
    /** An owner forgets only keys that have not changed since it confirmed them. */
    DIGESTS_ARE_COMPARED(Trouble.NONE, 3),
    /**
     * An owner promises only in the boot in which it confirmed, and the request names the last purge. So an owner whose
     * disk was put back to an earlier time does not promise as if it still held what it had confirmed.
     */
    NO_PROMISE_AFTER_DATA_LOSS(Trouble.OLD_DISK, 4431),
    /** A node that hears of a purge that it never promised has lost data, and sets aside what it holds. */
    DATA_LOSS_QUARANTINES(Trouble.OLD_DISK, 71);

    private final Trouble trouble;
    private final long seed;

    Rule(Trouble trouble, long seed) {
        this.trouble = trouble;
        this.seed = seed;
    }

    /** The trouble in which the rule is needed. */
    Trouble trouble() {
        return trouble;
    }

    /** The first seed to try; near it, a run fails without the rule. */
    long seed() {
        return seed;
    }
}
