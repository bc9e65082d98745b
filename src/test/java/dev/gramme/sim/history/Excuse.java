package dev.gramme.sim.history;

/**
 * The reasons for which a checker may pass over one operation, or the simulator may take a step in an operator's place.
 * Each names the rare case that allows it, and applies only if its cause has touched that operation.
 */
public enum Excuse {
    /**
     * Two disks, all replicas, a site or half of a strong key's owners were lost, or a rollback had no witness.
     *
     * <ul>
     *   <li>A lost disk excuses only the writes that it held and no owner has kept. A write whose hint has expired
     *       counts as having N - 1 copies until the absent owner catches up.
     *   <li>A rollback excuses only the keys that it changed or whose purge it undid, and only if the node trusted its
     *       disk before a witness answered.
     *   <li>Strong keys, their pages, local indexes and the order of transactions are judged again once all owners
     *       agree on their keys, unless a backup or a removed member may bring a lost version back. From then on, the
     *       bank's total may differ from 0 but must not change.
     *   <li>The order of a stream's shard stays excused, but not the values of plain keys in its events.
     *   <li>Lost votes for a table's definition excuse its items only if the table is forgotten, replaced or deleted.
     *   <li>After an unnoticed rollback or a restore of all disks, the simulator starts the index check, but only if
     *       all wrong entries belong to values that the rollback touched.
     *   <li>The simulator accepts the loss of a partition only if a fault has left it without a complete replica.
     * </ul>
     */
    COPIES_LOST(Exemption.LOST_COPIES),
    /** Faulty memory altered the version before its checksum was made. */
    ALTERED_IN_MEMORY(Exemption.FAULTY_MEMORY),
    /**
     * A wiped founder founded a new cluster, which stays separate. If the old ring lists it, the simulator exports its
     * writes, gives it an empty disk and seeds, and imports them. Otherwise it is shut down once the faults are healed.
     */
    FOUNDED_AGAIN(Exemption.WIPED_FOUNDER),
    /** With {@code --durability interval}, a power failure lost the write before its fsync. */
    NOT_YET_SYNCED(Exemption.DEFERRED_FSYNCS),
    /** The first attempt was forgotten with its disks or its purged tombstone. */
    RETRY_FORGOTTEN(Exemption.UNKNOWN_OUTCOMES),
    /** A retry came after the window, or the write was delayed that long before it was dated. */
    RETRY_WINDOW_OVER(Exemption.LATE_RETRIES),
    /** Last-write-wins orders by clocks, also for hedges and retries. */
    ORDERED_BY_CLOCKS(Exemption.ORDER_BY_CLOCKS),
    /**
     * A majority of wrong clocks is believed. If they jump ahead by a day, a stream's events expire. Its reader then
     * goes on at {@code now}, and only the events that it has skipped are excused. If they go back, a condition lock
     * that was left behind lasts longer by that much, and the write must succeed after it.
     */
    MOST_CLOCKS_WRONG(Exemption.ORDER_BY_CLOCKS),
    /** A node that starts alone trusts its clock, and a plain value written just after a jump may expire late. */
    CLOCK_WITHOUT_WITNESS(Exemption.CLOCKS_WITHOUT_A_WITNESS),
    /**
     * Sloppy and local reads miss writes, and their conditions are best effort. A background delete misses writes that
     * have reached no owner. A document's put is refused if the replicas in reach lack what its client has read.
     */
    SLOPPY_QUORUM(Exemption.SLOPPY_QUORUMS),
    /** A key recognises only its latest resent writes, and a document's network partition must heal in time. */
    MEMORY_EXCEEDED(Exemption.BOUNDED_MEMORY),
    /** A version of the document that had the change may have expired. */
    DOCUMENT_EXPIRED(Exemption.MISSED_RENEWALS),
    /** A site without a confirmed time refuses to patch a document that may have expired. */
    TIME_UNCONFIRMED(Exemption.UNCONFIRMED_TIME),
    /** An owner that had heard from no other since its start left a put to the fallbacks, and none was sound. */
    PURGES_UNKNOWN(Exemption.UNKNOWN_PURGES),
    /** A page may omit a strong key whose delete is undecided. */
    UNDECIDED_DELETE(Exemption.WRITES_IN_FLIGHT),
    /** A result that the key no longer holds is lost if its proposer fails or times out. */
    RESULT_LOST_WITH_PROPOSER(Exemption.LOST_RESULTS),
    /** A write replaces the values that its coordinator considers expired. */
    REPLACED_AS_EXPIRED(Exemption.MISSED_RENEWALS),
    /**
     * Cut-off members take unordered writes, and serve a deleted table if they form a quorum. A wiped founder that
     * serves alone knows no bucket's properties.
     */
    CATALOGUE_MISSED(Exemption.STRAY_WRITES),
    /**
     * When a backup began, all copies of a sloppy write were on nodes outside the ring that its member did not know.
     */
    HELD_BY_UNKNOWN_NODE(Exemption.LOST_COPIES),
    /**
     * A member that is removed while it is cut off serves stale reads ({@code replace-a-node.md}). So does, in local
     * quorums, a removed site that is restarted ({@code sites.md}).
     */
    REMOVED_WHILE_CUT_OFF(Exemption.FORCED_REMOVAL),
    /** A node that the request needed was down or paused. */
    NODE_DOWN(Exemption.FAILED_REQUESTS),
    /** A node that the request needed was beyond a network partition. */
    NODE_CUT_OFF(Exemption.FAILED_REQUESTS),
    /** A message to or from a node that the request needed was lost, or too late for its deadline. */
    MESSAGE_LOST(Exemption.FAILED_REQUESTS),
    /** A disk that the request needed was failing, or too slow for its deadline. */
    DISK_SLOW(Exemption.FAILED_REQUESTS),
    /** A disk that the request needed was full or unreadable. */
    DISK_REFUSES(Exemption.FAILED_REQUESTS),
    /** An owner that the request needed was still rebuilding or checking its replica. */
    COPY_INCOMPLETE(Exemption.FAILED_REQUESTS),
    /**
     * A node that the request needed had just returned. It must not trust an old ring, disk or clock, nor take a write
     * that has waited ({@code evidence.md}), and the others learn of its return only by gossip. {@code torture.md}
     * states the bounds of these waits, and {@code Recoveries} excuses nothing beyond them.
     */
    NODE_RETURNING(Exemption.FAILED_REQUESTS),
    /** A node that the request needed was joining or leaving, or the ring had too few members. */
    NOT_IN_RING(Exemption.FAILED_REQUESTS),
    /**
     * The deadline left no time for the timeouts of the hindered nodes that the request had tried. No store can tell a
     * silent node from a slow one without waiting. {@code requests.md} states the timeouts and the outcome, and
     * {@code WorstCase} checks their sum.
     */
    DEADLINE_TOO_SHORT(Exemption.FAILED_REQUESTS),
    /** The queue of a node that the request needed was full ({@code bounds.md}). */
    OVERLOADED(Exemption.FAILED_REQUESTS),
    /** The store refused the write as invalid. {@code ValidWritesAreAccepted} judges whether it was. */
    WRITE_REFUSED(Exemption.FAILED_REQUESTS),
    /**
     * The deadline left no time for the pauses of rival proposers, which outbid each other ({@code hedging.md}). Safe
     * consensus can't rule that out (Fischer, Lynch and Paterson 1985). {@code WorstCase} allows a duel four pauses and
     * twenty polls.
     */
    PROPOSERS_COMPETED(Exemption.FAILED_REQUESTS),
    /**
     * Half of a strong key's owners are destroyed or have lost its data, which ends its guarantees
     * ({@code guarantees.md}). Only the ballots of the others may then differ, because each failed background read
     * raises them.
     */
    NO_MAJORITY(Exemption.LOST_COPIES),
    /**
     * A surplus pod stopped before it had left the ring, and Kubernetes won't restart it. The simulator scales up
     * again, as the nodes' alert asks.
     */
    LEAVE_STALLED(Exemption.FAILED_REQUESTS),
    /** Without {@code --zone-round-trip}, distant owners may abort a slow transaction ({@code transactions.md}). */
    ROUND_TRIP_NOT_SET(Exemption.FAILED_REQUESTS);

    private final Exemption exemption;

    Excuse(Exemption exemption) {
        this.exemption = exemption;
    }

    Exemption exemption() {
        return exemption;
    }
}
