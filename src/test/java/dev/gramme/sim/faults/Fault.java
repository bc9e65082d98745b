package dev.gramme.sim.faults;

import java.util.List;

/**
 * The faults that the simulator injects.
 *
 * <p>{@link dev.gramme.sim.scenario.Swarm} says which of them go together. A fault marked "first loss only"
 * does nothing once a disk has lost data, because no store can keep what all its disks have lost.
 */
public enum Fault {
    /** Some messages get lost. */
    DROP,
    /** Some messages arrive twice. */
    DUPLICATE,
    /** Some messages are late, a few by seconds. */
    DELAY,
    /** Messages overtake each other. */
    REORDER,
    /** Some delivered messages arrive again many seconds later. */
    LATE_COPIES,
    /** Every message takes as long as between continents, in most runs also after healing. */
    HIGH_LATENCY("FAR_APART"),
    /** The network splits into two halves. */
    SPLIT("HALVES"),
    /** One node is cut off from all others. */
    ISOLATE_ONE,
    /** The same node is cut off again and again, each time for long enough that the others notice. */
    FLAPPING,
    /** Messages pass in one direction only between some nodes and all others. */
    ONE_WAY,
    /** One link at a time breaks: in both directions or in one, for all messages or only for large ones. */
    BROKEN_LINK,
    /** The connections of a node stall, then deliver everything at once. */
    STALLED_CONNECTIONS,
    /** A process crashes, loses what it had not fsynced, and starts again later. */
    CRASH,
    /** A disk stalls while other replicas acknowledge. Then its process crashes and forgets what the others have. */
    STALL_AND_CRASH,
    /** All disks stall, then all processes crash at once. */
    CRASH_ALL,
    /** A process stops cleanly and starts again. */
    CLEAN_RESTART,
    /** A process crashes and comes back with an empty disk. First loss only. */
    WIPE_ONCE("LOSE_DISK"),
    /**
     * A process crashes and comes back with an empty disk, again and again. Each time all nodes are up, all partitions
     * complete and all hints delivered.
     */
    WIPE_REPEATEDLY("WIPE_DISKS"),
    /** The founding node loses its disk while others join it and clients write. */
    WIPE_FOUNDER("WIPE_FIRST"),
    /**
     * The founding node loses its disk after others have joined it. It has no seeds, so it founds its cluster a second
     * time. A client soon writes to it, unless it has yielded to the others by then.
     */
    SECOND_FOUNDING("FIRST_ALONE"),
    /** A process crashes and loses all hints. First loss only. */
    LOSE_HINTS,
    /** A process crashes, and its disk returns to an earlier state. First loss only. */
    ROLL_BACK_DISK,
    /**
     * A disk is restored from a snapshot while one member has missed the latest writes and another is paused. The node
     * crashes before its decision. After the rebuild, the snapshot is restored again.
     */
    RESTORE_SNAPSHOT,
    /** The same with a snapshot that was taken after a clean stop. */
    RESTORE_CLEAN_SNAPSHOT,
    /** A disk is restored from a snapshot, and the only member that can tell returns later. */
    LATE_WITNESS,
    /** All disks are restored at once, from snapshots of the stopped cluster, or of different moments in one ring. */
    RESTORE_ALL_SNAPSHOTS,
    /**
     * A data directory is copied after a clean stop. Later the copy replaces the directory, and the node can see that
     * it is a copy. First loss only.
     */
    RESTORE_DISK_IMAGE("PUT_BACK_IMAGE"),
    /** Bits flip in the files of a node, so that checksums fail. First loss only. */
    FLIP_STORED_BITS("FLIP_BELOW_CHECKSUM"),
    /**
     * Bits flip in the memory of a node, before it makes a checksum. It stores other values than were written, under
     * the same dots.
     */
    FLIP_MEMORY_BITS("FLIP_ABOVE_CHECKSUM"),
    /** One node or the whole cluster is backed up, and the backup is restored a while later. */
    RESTORE_BACKUP,
    /** The head of a stream goes back to an earlier page, or is lost entirely. */
    LOSE_STREAM_HEAD,
    /** A stream is disabled while clients write. */
    END_STREAM,
    /** A process is down for most of the run. */
    LONG_ABSENCE,
    /** A process is down for longer than its hints are kept, and another one stops just before it returns. */
    ABSENCES_IN_TURN,
    /** The owners of a key are cut off from all other nodes. */
    CUT_OFF_OWNERS,
    /** A disk is full for a while. */
    DISK_FULL,
    /** An fsync fails, so that the node stops. */
    FORCE_FAILS,
    /** Disks are slow. */
    SLOW_DISK,
    /** All reads from the disk fail for a while, at one node or at all. */
    READ_ERRORS,
    /** A node gets bad sectors, some in partitions whose other owners are unwell too. First loss only. */
    BAD_SECTORS,
    /** A process crashes, and its partition files lose their latest commits. First loss only. */
    TRUNCATE_FILES,
    /** Wall clocks differ and run at different speeds. */
    CLOCK_SKEW,
    /** A wall clock jumps forwards or back. */
    CLOCK_JUMP,
    /** A process pauses, then continues as if no time had passed. */
    PAUSE,
    /** A process stops cleanly and starts again at another address. */
    NEW_ADDRESS,
    /** A new node joins the ring. */
    JOIN,
    /** A member leaves the ring. */
    LEAVE,
    /** A member gets another weight. */
    WEIGHT,
    /** A member is destroyed with its disk, and a new node replaces it. First loss only. */
    REPLACE,
    /** A member is destroyed with its disk and removed from the ring by force. First loss only. */
    REMOVE,
    /**
     * A member is destroyed early, and stays in the ring until the clients have stopped and the others have converged
     * without it. First loss only.
     */
    DEAD_MEMBER,
    /** A ring change is cancelled while it is in progress. */
    CANCEL,
    /** A second ring change is committed while one is in progress. */
    SECOND_COMMIT,
    /** The network splits, and each side commits another ring change. */
    COMMIT_ON_BOTH_SIDES,
    /**
     * As soon as a node reads from the new owners of a change, a member goes back to a snapshot from before it, and an
     * operator commits other changes at that member. First loss only.
     */
    ROLL_BACK_DURING_CHANGE,
    /**
     * One or more members go down and are removed from the ring by force. They return with their disks, and reach each
     * other before they reach the rest.
     */
    RETURN_AFTER_REMOVAL,
    /**
     * A member is cut off or stopped, and an operator evicts it, at times in one plan with a new weight. It may take
     * writes and restart meanwhile, returns in any phase, and may go away again.
     */
    EVICT,
    /** The same without an operator: the members evict whichever of them any fault keeps away for two seconds. */
    EVICT_AUTOMATICALLY,
    /** Some nodes begin with the previous release. They are upgraded or go back, until the cluster version rises. */
    ROLLING_UPGRADE,
    /** A proposer pauses for nearly the whole run, while a forwarded write waits there. */
    LONG_PAUSE,
    /**
     * Two nodes pause one after the other, each for long enough to be suspected but not to be declared down. The first
     * node of the cluster never pauses.
     */
    PAUSES_IN_TURN,

    /**
     * Each zone is a site, with a round trip of 120 or 300 ms between them, also after healing.
     */
    FAR_ZONES,

    /** The links of one site are cut for some seconds. With {@link #CLEAN_RESTART}, nodes restart meanwhile. */
    CUT_SITE,

    /** Most or all processes of one site crash, and start again later. */
    CRASH_SITE,

    /**
     * Versions on their way to other sites, and to the first node of each site, get lost. So local writes lie on a bare
     * majority until an exchange brings them.
     */
    LAGGING_SITES,
    /**
     * Two members miss some seconds of writes. Then the other site is destroyed, or two other members if there is only
     * one site. An operator removes them by force, and the stale members return.
     */
    LOSE_SITE,
    /** The size of the StatefulSet changes, at times to less than N. See {@link #OF_PODS}. */
    SCALE_PODS,
    /** Several pods are deleted at once, whether or not the others are ready. */
    DELETE_PODS,
    /** Pods are evicted as the disruption budget allows. They return with empty disks, some in another zone. */
    EVICT_PODS,
    /** A pod crashes, and is restarted only if it is wanted. */
    CRASH_PODS,
    /** A pod is deleted. After each SIGTERM, the loops are stuck for a while, or the whole machine is paused. */
    STALL_PODS,
    /** The API server gives stale sizes, or none. */
    FLAKY_API,
    /** One pod becomes three, a joining pod dies, and the set is stopped while it shrinks. */
    INTERRUPT_SCALING,
    /** A bucket becomes strong and streams begin while a member is cut off and takes writes. */
    MISS_NEW_BUCKETS,
    /** An operator who sees only readiness gives each node an empty disk in turn. */
    DRAIN_IN_TURN,
    /** N goes from 1 to 3, 6, 3 and 1, and some of these changes are cancelled first. */
    CHANGE_REPLICAS,
    /** A third of the versions sent to replicas get lost, so many writes lie on a bare quorum. */
    LOSE_VERSIONS,
    /** One wall clock is off by 0.3 to 2 s, days or decades for a while, at times across a restart. */
    WRONG_CLOCK,
    /** All wall clocks are set forwards or back by hours, at once. */
    CLOCKS_STEP,
    /** One node, and then all, run on the volumes of another installation for a while. */
    FOREIGN_VOLUMES,
    /** A member gets another zone. */
    CHANGE_ZONE,
    /** Single messages of some types are held for seconds, while later ones pass. */
    STRAGGLERS,
    /** A node crashes, pauses, is cut off or fills its disk just when it takes one of the {@link RarePaths}. */
    SECOND_FAULTS;

    /** With any of these, the cluster follows a StatefulSet. */
    public static final List<Fault> OF_PODS =
            List.of(SCALE_PODS, DELETE_PODS, EVICT_PODS, CRASH_PODS, STALL_PODS, FLAKY_API, INTERRUPT_SCALING);

    private final String stream;

    Fault() {
        this.stream = name();
    }

    Fault(String stream) {
        this.stream = stream;
    }

    /**
     * Returns the name of the random stream that times the fault. It stays the same when the constant is renamed,
     * because it decides what a seed does.
     */
    String stream() {
        return stream;
    }
}
