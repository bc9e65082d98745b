package dev.gramme.sim.scenario;

import java.util.List;
import java.util.Set;

/** Something that a scenario can have in addition to its faults and its {@link Workload}. {@link Swarm} draws them. */
public enum Feature {
    /** Most keys are not in memory, so that events wait for {@link dev.gramme.sim.cluster.SlowReads}. */
    SLOW_READS,
    /** Timers fire up to 20 ms late, as on a busy host. */
    LATE_TIMERS,
    /** After a tick without effects, a data loop sleeps for 30 ms or until its next event. This saves CPU time. */
    RARE_TICKS,
    /** The ring has 16 partitions, unless the cluster is wide. This saves CPU time. */
    FEW_PARTITIONS,
    /** Each workload has half as many clients. This saves CPU time. */
    FEW_CLIENTS,
    /** No backups are scheduled during the faults. This saves CPU time. */
    NO_BACKUPS,
    /** After the run, some nodes' writes are applied to the real storage engine, with small limits and faults. */
    REAL_STORAGE,
    /** Queues are so short that nodes refuse requests as overloaded. */
    TINY_QUEUES,
    /** Keys forget their writes within a run. */
    SHORT_MEMORIES,
    /** Before the faults begin, the busiest keys see dozens of actors and forget most of their changes. */
    AGED_KEYS,
    /** A client with the default settings reads and writes at a fixed rate. */
    STEADY_CLIENT,
    /** Pages and batches hold a few keys. */
    SMALL_PAGES,
    BACKGROUND_DELETES,
    DOCUMENTS,
    STRONG_KEYS,
    /** Strong keys are listed while their writes are undecided. */
    UNDECIDED_WRITES,
    TRANSACTIONS,
    /** Clients compete with conditional writes in always-writable buckets. */
    CONDITIONS,
    /** DynamoDB's writes. */
    ITEMS,
    /** Listings of whole buckets, and batches. */
    LISTINGS,
    /** DynamoDB's Query and Scan. */
    QUERIES,
    /** Tables are used by name, deleted and created again, and a member hears of that late. */
    RECREATED_TABLES,
    /** A bucket is dropped again and again, and each time becomes another kind. */
    DROPPED_BUCKET,
    /** A bucket is emptied and becomes strong, and a member hears of that late. */
    EMPTIED_BUCKET,
    /** The last-write-wins bucket has a strict quorum, and other buckets change theirs. */
    STRICT_BUCKETS,
    RECORDS,
    INDEXES,
    /** After the clients have stopped, an hour passes and then a day, so that timers fire by themselves. */
    IDLE_DAY,
    /** One bucket has a change stream. */
    STREAMS,
    /** Some of the product's pages, batches, queues and timeouts are tiny: see {@link DrawnKnobs}. */
    SMALL_KNOBS,
    /** The plain buckets have an R and W of 1 or N, which requests leave to them. */
    BUCKET_QUORUMS,
    /** Rounds of erasure follow each other, and tombstones are purged after seconds. */
    ERASURE,
    /** The busiest plain keys begin with dozens of actors, and clients write them many times without a read. */
    LONG_CONTEXTS;

    /** These make a run cheaper, whereas all others add something to it. */
    public static final List<Feature> SAVINGS = List.of(RARE_TICKS, FEW_PARTITIONS, FEW_CLIENTS, NO_BACKUPS);

    /** Returns the features without which this one can't run. */
    Set<Feature> needs() {
        return switch (this) {
            case TRANSACTIONS, UNDECIDED_WRITES -> Set.of(STRONG_KEYS);
            case ITEMS -> Set.of(DOCUMENTS, STRONG_KEYS);
            case AGED_KEYS -> Set.of(DOCUMENTS, SHORT_MEMORIES);
            default -> Set.of();
        };
    }
}
