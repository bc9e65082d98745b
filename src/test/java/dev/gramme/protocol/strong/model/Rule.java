package dev.gramme.protocol.strong.model;

/** The rules of the protocol. The test breaks each in turn, to prove that the model notices. */
enum Rule {
    // Rounds and reads.

    PROMISES_ARE_KEPT,
    AN_ACCEPT_IS_A_PROMISE,
    ANSWERS_ARE_FSYNCED,
    /** A proposer skips the Prepare only for a ballot of its present actor. */
    ONLY_ITS_ACTOR_CONTINUES_A_BALLOT,
    A_RESTART_CHANGES_THE_ACTOR(9_222),
    A_LOOK_NEEDS_EQUAL_SLOTS,
    /** A slot with a promise above its accepted ballot is not settled. */
    A_LOOK_SEES_PROMISES(10_131),
    REQUESTS_ARE_REMEMBERED,
    REFUSALS_ARE_REMEMBERED,
    COPIES_KEEP_THE_HIGHER_BALLOT,
    COPIES_CARRY_PROMISES(1_098),

    // Lost disks.

    INCOMPLETE_OWNERS_DO_NOT_VOTE,
    A_REBUILD_ASKS_ALL_OWNERS,
    /** A node proposes only if it is an owner by its settled ring. */
    ONLY_SETTLED_OWNERS_PROPOSE,
    THE_OWN_VOTE_COMES_FIRST,
    /** The proposer fsyncs its own vote even if the other owners are a majority without it. */
    THE_OWN_VOTE_IS_FSYNCED,
    /** Only a node that may propose looks, and its own slot is the first of the majority. */
    A_LOOK_BEGINS_AT_AN_OWNER,

    // Purges.

    ALL_OWNERS_CONFIRM_A_PURGE,
    /** An owner that has lost its disk since it confirmed a purge does not promise the fence. */
    A_LOSS_WITHDRAWS_A_CONFIRMATION(1_078_044),
    /** A delete with a higher promise is not purged, even if all owners hold it. */
    ONLY_SETTLED_DELETES_ARE_PURGED,
    ONLY_UNCHANGED_SLOTS_ARE_FORGOTTEN,
    NO_VOTE_BELOW_THE_FLOOR,
    /** An owner that has purged refuses copies from before the fence. */
    COPIES_CARRY_FENCES,
    A_REBUILD_BRINGS_THE_FLOOR,
    /** An incomplete owner that hears of a purge that it never promised drops what it has, and begins again. */
    AN_UNKNOWN_PURGE_SETS_DATA_ASIDE,
    PURGES_WAIT_FOR_THE_RING,
    /** It asks all old owners, before it votes or takes copies. */
    A_GAINING_OWNER_LEARNS_THE_FLOOR,

    // Changes of the ring.

    OLD_OWNERS_VOTE,
    NEW_OWNERS_VOTE,
    /** An owner votes only for a proposer that owns the partition by one of the voter's rings. */
    VOTERS_KNOW_THE_PROPOSER(871),
    PREPARED_WAITS_FOR_EARLIER_REQUESTS,
    TRANSFERS_WAIT_FOR_ALL_PREPARED,
    A_GAINING_OWNER_COPIES,

    // Lost disks during a change of the ring.

    /** The replica of the leaving owner alone is enough only if that owner is complete. */
    A_SINGLE_SOURCE_IS_COMPLETE(13_101),
    AN_INCOMPLETE_GAINING_OWNER_ASKS_ALL,
    READY_NODES_COUNT_NO_INCOMPLETE_OWNER,

    READY_WAITS_FOR_EARLIER_REQUESTS,
    /** An owner that knows of the change refuses requests that do not. */
    AWARE_OWNERS_REFUSE_THE_OLD_RING,
    /** It becomes complete only by the new ring, because other nodes may have settled. */
    A_READY_OWNER_STAYS_INCOMPLETE,
    /** A node that adopted the change with an empty disk may have been READY. */
    A_WIPED_OWNER_STAYS_INCOMPLETE,
    A_REBUILD_NEEDS_THE_SAME_RING;

    private final long seed;

    Rule() {
        this(1);
    }

    Rule(long seed) {
        this.seed = seed;
    }

    /** The first seed to try if the rule has no {@link Story}; near it, a run fails without the rule. */
    long seed() {
        return seed;
    }
}
