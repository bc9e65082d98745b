package dev.gramme.sim;

import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Describes a simulation: the cluster, its faults and its clients.
 *
 * @param nodes smallest and largest number of nodes at the start
 * @param replicas N; 3 if it changes
 * @param faults the faults of every run
 * @param swarm whether each seed also gets a random subset of faults (Groce et al. 2012, "Swarm Testing")
 * @param intervalMillis time between forces at durability {@code interval}; 0 for {@code sync}
 * @param faultSeconds time until all faults are healed and the clients stop
 * @param tightLimits whether queues are so short that nodes refuse requests as overloaded
 * @param workloads each seed picks one
 */
public record Scenario(
        String name,
        Range nodes,
        int replicas,
        Set<Fault> faults,
        boolean swarm,
        int intervalMillis,
        int faultSeconds,
        boolean tightLimits,
        List<Workload> workloads) {

    record Range(int low, int high) {}

    private static final String SLOW_READS = "slow reads: ";
    private static final String WITH_MORE = ", with background deletes and documents";

    private static final String WITH_STRONG = ", with background deletes, documents and strong keys";
    private static final String WITH_ALL = ", with all kinds of client";
    private static final String WITH_INDEXES = ", with all kinds of client and an index";

    private static final List<Scenario> FIXED_RING = List.of(
            of("no faults"),
            of("crashes", Fault.CRASH),
            of("crashes on a flaky network", Fault.CRASH, Fault.DROP, Fault.DUPLICATE, Fault.DELAY, Fault.REORDER),
            of("all nodes crash at once", Fault.CRASH_ALL),
            of("disks stall, then nodes crash", Fault.STALL_AND_CRASH).with(Workload.BLIND_WRITES),
            of("isolated nodes and weak quorums", Fault.ISOLATE_ONE, Fault.SPLIT)
                    .with(Workload.WEAK_QUORUMS),
            of("a flapping node", Fault.FLAPPING).with(Workload.WEAK_QUORUMS).withFaultSeconds(22),
            of("a flapping node crashes", Fault.FLAPPING, Fault.CRASH)
                    .with(Workload.WEAK_QUORUMS)
                    .withFaultSeconds(16),
            of("network splits and isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE),
            of("one-way links", Fault.ONE_WAY, Fault.DUPLICATE),
            of("network splits and crashes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.CRASH, Fault.CLEAN_RESTART),
            of("a wiped disk", Fault.WIPE_ONCE, Fault.ISOLATE_ONE),
            of("disks wiped one after another", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE, Fault.REORDER)
                    .withFaultSeconds(25),
            of("foreign volumes", Fault.FOREIGN_VOLUMES, Fault.DUPLICATE, Fault.REORDER)
                    .withFaultSeconds(14),
            of("lost hints", Fault.LOSE_HINTS, Fault.FLAPPING).with(Workload.WEAK_QUORUMS),
            of("a rolled-back disk", Fault.ROLL_BACK_DISK, Fault.CRASH),
            of("a snapshot restored twice", Fault.RESTORE_SNAPSHOT)
                    .withNodes(3, 5)
                    .withFaultSeconds(20),
            of("an image restored twice", Fault.RESTORE_CLEAN_SNAPSHOT)
                    .withNodes(3, 5)
                    .withFaultSeconds(20),
            of("a snapshot with a late witness", Fault.LATE_WITNESS).withNodes(3, 4),
            of("all disks restored from snapshots", Fault.RESTORE_ALL_SNAPSHOTS)
                    .withNodes(3, 5)
                    .withFaultSeconds(16),
            of("bits flip in files", Fault.FLIP_STORED_BITS, Fault.CRASH).with(Workload.WEAK_QUORUMS),
            of("read errors", Fault.READ_ERRORS, Fault.CRASH),
            of("bad sectors", Fault.BAD_SECTORS).withFaultSeconds(25),
            of("truncated files", Fault.TRUNCATE_FILES)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("bits flip in memory", Fault.FLIP_MEMORY_BITS, Fault.ISOLATE_ONE, Fault.ROLL_BACK_DISK),
            of("a restored backup", Fault.RESTORE_BACKUP, Fault.CRASH).with(Workload.WEAK_QUORUMS),
            of("a backup restored after a disk was wiped", Fault.RESTORE_BACKUP, Fault.WIPE_ONCE, Fault.SPLIT),
            of("a long absence", Fault.LONG_ABSENCE, Fault.LOSE_HINTS, Fault.DUPLICATE)
                    .withFaultSeconds(22),
            of("full disks", Fault.DISK_FULL, Fault.CLEAN_RESTART),
            of("full disks and crashes", Fault.DISK_FULL, Fault.STALL_AND_CRASH, Fault.DUPLICATE)
                    .with(Workload.WEAK_QUORUMS),
            of("failed forces", Fault.FORCE_FAILS, Fault.SLOW_DISK, Fault.CRASH),
            of("skewed clocks", Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.CRASH, Fault.SPLIT),
            of("one clock is far off", Fault.WRONG_CLOCK, Fault.ISOLATE_ONE)
                    .withNodes(3, 5)
                    .with(Workload.SHORT_LIVED_VALUES),
            of("all clocks step at once", Fault.CLOCKS_STEP, Fault.ISOLATE_ONE, Fault.CLEAN_RESTART),
            of("paused processes", Fault.PAUSE, Fault.DELAY),
            of("stalled connections", Fault.STALLED_CONNECTIONS).with(Workload.IDLE_KEYS),
            of("pauses and clean restarts", Fault.PAUSE, Fault.CLEAN_RESTART, Fault.CRASH),
            of("duplicates and retries", Fault.DUPLICATE, Fault.REORDER, Fault.DELAY, Fault.SPLIT),
            of("one replica", Fault.CRASH, Fault.DUPLICATE).withReplicas(1),
            of("five replicas", Fault.CRASH, Fault.SPLIT, Fault.DELAY).withReplicas(5),
            of("full queues", Fault.DELAY, Fault.SLOW_DISK).withTightLimits(),
            of("crashes at durability interval", Fault.CRASH, Fault.CRASH_ALL, Fault.DROP)
                    .withInterval(100),
            of("values expire", Fault.CRASH, Fault.SPLIT, Fault.DELAY).with(Workload.SHORT_LIVED_VALUES),
            of("values expire beside skewed clocks", Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.ISOLATE_ONE)
                    .with(Workload.SHORT_LIVED_VALUES),
            of("tombstone purges", Fault.CRASH, Fault.DUPLICATE, Fault.DELAY, Fault.LATE_COPIES)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges beside isolated nodes", Fault.ISOLATE_ONE, Fault.FLAPPING, Fault.REORDER)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("a backup restored after tombstone purges", Fault.RESTORE_BACKUP, Fault.CRASH)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges beside rolled-back disks", Fault.ROLL_BACK_DISK, Fault.CRASH, Fault.DUPLICATE)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges on full disks", Fault.DISK_FULL, Fault.ROLL_BACK_DISK, Fault.CRASH)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of(
                            "tombstone purges beside restored disk images",
                            Fault.RESTORE_DISK_IMAGE,
                            Fault.ISOLATE_ONE,
                            Fault.DUPLICATE)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22));

    private static final List<Scenario> CHANGING_RING = List.of(
            of("new addresses", Fault.NEW_ADDRESS, Fault.CRASH),
            changing("nodes join", Fault.JOIN),
            changing("nodes leave", Fault.LEAVE),
            changing("weights change", Fault.WEIGHT),
            changing("nodes join and leave", Fault.JOIN, Fault.LEAVE).with(Workload.WEAK_QUORUMS),
            changing(
                    "nodes join and leave while nodes crash",
                    Fault.JOIN,
                    Fault.LEAVE,
                    Fault.CRASH,
                    Fault.CLEAN_RESTART),
            changing(
                    "nodes join and leave on a flaky network",
                    Fault.JOIN,
                    Fault.LEAVE,
                    Fault.DROP,
                    Fault.DUPLICATE,
                    Fault.DELAY,
                    Fault.REORDER),
            changing(
                            "nodes join and leave beside isolated nodes",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.ISOLATE_ONE,
                            Fault.FLAPPING)
                    .with(Workload.WEAK_QUORUMS),
            changing("nodes join and leave while disks stall", Fault.JOIN, Fault.LEAVE, Fault.STALL_AND_CRASH)
                    .with(Workload.BLIND_WRITES),
            changing("nodes join and leave on full disks", Fault.JOIN, Fault.LEAVE, Fault.DISK_FULL, Fault.SLOW_DISK),
            changing("nodes join and leave beside paused processes", Fault.JOIN, Fault.LEAVE, Fault.PAUSE, Fault.DELAY),
            changing("all nodes crash while the ring changes", Fault.WEIGHT, Fault.JOIN, Fault.CRASH_ALL),
            changing("a dead node is replaced", Fault.REPLACE, Fault.CLEAN_RESTART),
            changing("a dead node is removed", Fault.REMOVE, Fault.WEIGHT),
            changing("a node dies while the ring changes", Fault.REPLACE, Fault.SECOND_COMMIT, Fault.CRASH),
            changing("ring changes are cancelled", Fault.CANCEL, Fault.ISOLATE_ONE),
            changing("a second commit overtakes the first", Fault.SECOND_COMMIT, Fault.DELAY, Fault.SLOW_DISK),
            changing("commits on both halves of a split network", Fault.COMMIT_ON_BOTH_SIDES, Fault.CRASH),
            changing("commits on both halves of four nodes", Fault.COMMIT_ON_BOTH_SIDES)
                    .withNodes(4, 4)
                    .withFaultSeconds(30),
            changing("values expire while nodes join and leave", Fault.JOIN, Fault.LEAVE)
                    .with(Workload.SHORT_LIVED_VALUES),
            changing("a backup restored into another ring", Fault.RESTORE_BACKUP, Fault.JOIN, Fault.LEAVE),
            of("disks wiped after one node became five", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE)
                    .withNodes(1, 1)
                    .withFaultSeconds(25),
            changing("tombstone purges while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(26),
            changing("tombstone purges at high latency", Fault.HIGH_LATENCY, Fault.JOIN)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(26),
            changing("a second commit and a wiped disk", Fault.SECOND_COMMIT, Fault.WIPE_ONCE, Fault.NEW_ADDRESS));

    static final List<Scenario> NAMED =
            Stream.concat(FIXED_RING.stream(), CHANGING_RING.stream()).toList();

    /** Runs a random subset of the faults that can be combined. */
    static final Scenario SWARM = new Scenario("swarm", new Range(3, 6), 3, Set.of(), true, 0, 12, false, Workload.ALL);

    /**
     * Returns the scenario of a seed. Odd seeds run the named scenarios in turn, and even seeds run {@link #SWARM},
     * except for one in ten of them, which runs one of {@link MemberScenarios#SITES} or {@link
     * MemberScenarios#FEWER_COPIES}.
     * One in twenty of them runs one of {@link MemberScenarios#PLACEMENT}. As many run {@link
     * MemberScenarios#MISSED_BUCKETS}, and half as many {@link MemberScenarios#INTERRUPTED_SCALING}.
     * Half of all seeds add background deletes, documents, strong keys, transactions, records and an index. The others
     * show a cluster without that traffic and without the upkeep of indexes, and take a third of the time.
     */
    static Scenario ofSeed(long seed) {
        Scenario scenario = seed % 2 == 0 ? SWARM : NAMED.get((int) Long.remainderUnsigned(seed / 2, NAMED.size()));
        if (seed % 40 == 10) {
            scenario = MemberScenarios.SITES.get((int) Long.remainderUnsigned(seed / 40, MemberScenarios.SITES.size()));
        } else if (seed % 40 == 14) {
            scenario = MemberScenarios.MISSED_BUCKETS;
        } else if (seed % 80 == 34) {
            scenario = MemberScenarios.INTERRUPTED_SCALING;
        } else if (seed % 40 == 24) {
            scenario = MemberScenarios.PLACEMENT.get(
                    (int) Long.remainderUnsigned(seed / 40, MemberScenarios.PLACEMENT.size()));
        } else if (seed % 40 == 30) {
            scenario = MemberScenarios.FEWER_COPIES.get(
                    (int) Long.remainderUnsigned(seed / 40, MemberScenarios.FEWER_COPIES.size()));
        }
        if (new Randomness(seed).fork("slow reads").chance(0.5)) {
            scenario = scenario.withSlowReads();
        }
        return new Randomness(seed).fork("clients").chance(0.5) ? scenario.withMoreClients(WITH_INDEXES) : scenario;
    }

    Scenario withSlowReads() {
        return new Scenario(
                SLOW_READS + name,
                nodes,
                replicas,
                faults,
                swarm,
                intervalMillis,
                faultSeconds,
                tightLimits,
                workloads);
    }

    /**
     * Returns whether most keys are not in memory, so that events wait for {@link SlowReads}. Half of all seeds have
     * them.
     */
    public boolean hasSlowReads() {
        return name.startsWith(SLOW_READS);
    }

    /**
     * Returns the same scenario with a few more clients. Its name says so, because a seed does
     * something else with them.
     */
    private Scenario withMoreClients(String which) {
        return new Scenario(
                name + which, nodes, replicas, faults, swarm, intervalMillis, faultSeconds, tightLimits, workloads);
    }

    /** Returns the number of sites: two with three owners each if N is 6, else one for each owner. */
    public int sites() {
        return !faults.contains(Fault.FAR_ZONES) ? 1 : replicas == 6 ? 2 : replicas;
    }

    /** Returns how many members an operator leaves in the ring at least. */
    public int fewestMembers() {
        return faults.contains(Fault.LOSE_SITE) ? 1 : replicas;
    }

    public boolean changesReplicas() {
        return faults.contains(Fault.CHANGE_REPLICAS) || faults.contains(Fault.INTERRUPT_SCALING);
    }

    boolean hasPods() {
        return Fault.OF_PODS.stream().anyMatch(faults::contains);
    }

    public boolean hasDocuments() {
        return hasMoreClients()
                || workloads.contains(Workload.DOCUMENTS)
                || workloads.contains(Workload.LISTS)
                || workloads.contains(Workload.EXPIRING_DOCUMENTS)
                || hasItems()
                || faults.contains(Fault.ROLLING_UPGRADE);
    }

    public boolean hasItems() {
        return workloads.contains(Workload.ITEMS) || workloads.contains(Workload.ITEMS_DURING_UPGRADE);
    }

    private boolean hasMoreClients() {
        return name.endsWith(WITH_MORE) || name.endsWith(WITH_STRONG) || name.contains(WITH_ALL);
    }

    public boolean hasStrongKeys() {
        return name.endsWith(WITH_STRONG)
                || name.contains(WITH_ALL)
                || workloads.contains(Workload.STRONG)
                || hasTransactions()
                || hasItems()
                || faults.contains(Fault.ROLLING_UPGRADE);
    }

    public boolean hasTransactions() {
        return name.endsWith(WITH_INDEXES) || workloads.contains(Workload.BANK);
    }

    public boolean hasRecords() {
        return name.contains(WITH_ALL) || workloads.contains(Workload.RECORDS);
    }

    public boolean hasIndexes() {
        return name.endsWith(WITH_INDEXES)
                || workloads.contains(Workload.INDEXED)
                || workloads.contains(Workload.INDEXED_ARRAYS);
    }

    /** Some seeds of such a scenario have a bucket with a stream of changes. */
    public boolean mayHaveStreams() {
        return name.endsWith(WITH_INDEXES);
    }

    boolean hasBackgroundDeletes() {
        return hasMoreClients() || workloads.contains(Workload.BULK_DELETED);
    }

    /** Returns whether the cluster starts with one node and others join before the clients start. */
    boolean growsBeforeClientsStart() {
        return nodes.high() == 1 && !hasPods() && !faults.contains(Fault.WIPE_FOUNDER);
    }

    /**
     * Returns how long an acknowledged write may stay unforced: one interval, the force that is under way, and a stall.
     */
    long maxUnforcedNanos() {
        return intervalMillis == 0 ? 0 : 2 * intervalMillis * Timeline.MILLI + Timeline.SECOND / 2;
    }

    public static Scenario named(String name) {
        if (name.startsWith(SLOW_READS)) {
            return named(name.substring(SLOW_READS.length())).withSlowReads();
        }
        for (String which : List.of(WITH_MORE, WITH_STRONG, WITH_ALL, WITH_INDEXES)) {
            if (name.endsWith(which)) {
                return named(name.substring(0, name.length() - which.length())).withMoreClients(which);
            }
        }
        return Stream.of(
                        NAMED,
                        FeatureScenarios.ALL,
                        MemberScenarios.SCENARIOS,
                        List.of(MemberScenarios.WIDE),
                        MemberScenarios.PODS,
                        MemberScenarios.FEWER_COPIES,
                        MemberScenarios.SITES,
                        MemberScenarios.PLACEMENT,
                        List.of(SWARM, MemberScenarios.MISSED_BUCKETS, MemberScenarios.INTERRUPTED_SCALING))
                .flatMap(List::stream)
                .filter(s -> s.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    static Scenario of(String name, Fault... faults) {
        return new Scenario(name, new Range(4, 6), 3, Set.of(faults), false, 0, 12, false, List.of(Workload.MIXED));
    }

    /** Ring changes take time, so these scenarios run longer. */
    static Scenario changing(String name, Fault... faults) {
        return of(name, faults).withFaultSeconds(18);
    }

    Scenario withNodes(int low, int high) {
        return new Scenario(
                name,
                new Range(low, high),
                replicas,
                faults,
                swarm,
                intervalMillis,
                faultSeconds,
                tightLimits,
                workloads);
    }

    Scenario withInterval(int millis) {
        return new Scenario(name, nodes, replicas, faults, swarm, millis, faultSeconds, tightLimits, workloads);
    }

    Scenario withFaultSeconds(int seconds) {
        return new Scenario(name, nodes, replicas, faults, swarm, intervalMillis, seconds, tightLimits, workloads);
    }

    Scenario withReplicas(int n) {
        return new Scenario(
                name, new Range(n, n + 2), n, faults, swarm, intervalMillis, faultSeconds, tightLimits, workloads);
    }

    Scenario withRandomFaults() {
        return new Scenario(name, nodes, replicas, faults, true, intervalMillis, faultSeconds, tightLimits, workloads);
    }

    Scenario withTightLimits() {
        return new Scenario(name, nodes, replicas, faults, swarm, intervalMillis, faultSeconds, true, workloads);
    }

    Scenario with(Workload workload) {
        return new Scenario(
                name, nodes, replicas, faults, swarm, intervalMillis, faultSeconds, tightLimits, List.of(workload));
    }

    /** Returns the faults of one run, in the order of their declaration. */
    SortedSet<Fault> chooseFaults(Randomness random) {
        if (!swarm) {
            return new TreeSet<>(faults);
        }
        SortedSet<Fault> chosen = new TreeSet<>(faults);
        boolean ringStays = random.chance(0.4);
        for (Fault fault : EnumSet.complementOf(EnumSet.of(
                Fault.STALLED_CONNECTIONS,
                Fault.LATE_COPIES,
                Fault.HIGH_LATENCY,
                Fault.WIPE_REPEATEDLY,
                Fault.WIPE_FOUNDER,
                Fault.SECOND_FOUNDING,
                Fault.RESTORE_DISK_IMAGE,
                Fault.RETURN_AFTER_REMOVAL,
                Fault.LONG_PAUSE,
                Fault.WRONG_CLOCK,
                Fault.CLOCKS_STEP,
                Fault.LOSE_STREAM_HEAD,
                Fault.END_STREAM,
                Fault.RESTORE_SNAPSHOT,
                Fault.RESTORE_CLEAN_SNAPSHOT,
                Fault.LATE_WITNESS,
                Fault.RESTORE_ALL_SNAPSHOTS,
                Fault.PAUSES_IN_TURN,
                Fault.FAR_ZONES,
                Fault.CUT_SITE,
                Fault.CRASH_SITE,
                Fault.LAGGING_SITES,
                Fault.LOSE_SITE,
                Fault.DRAIN_IN_TURN,
                Fault.MISS_NEW_BUCKETS,
                Fault.FOREIGN_VOLUMES,
                Fault.CHANGE_REPLICAS,
                Fault.CHANGE_ZONE,
                Fault.LOSE_VERSIONS,
                Fault.ROLLING_UPGRADE))) {
            if (!Fault.OF_PODS.contains(fault)
                    && random.chance(0.3)
                    && !(ringStays && fault.compareTo(Fault.NEW_ADDRESS) >= 0)) {
                chosen.add(fault);
            }
        }
        return chosen;
    }
}
