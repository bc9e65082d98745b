package dev.gramme.sim.scenario;

import static dev.gramme.sim.scenario.Scenario.changing;
import static dev.gramme.sim.scenario.Scenario.of;

import dev.gramme.sim.faults.Fault;
import java.util.List;
import java.util.stream.Stream;

/** Scenarios about the techniques of the paper, on a fixed and on a changing ring. */
final class CoreScenarios {
    private static final List<Scenario> FIXED_RING = List.of(
            of("no faults"),
            of("three to six nodes").withNodes(3, 6),
            of("a few busy keys").withNodes(3, 6).with(Workload.FEW_KEYS),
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
            of("owners are absent in turn", Fault.ABSENCES_IN_TURN)
                    .withNodes(4, 4)
                    .withFaultSeconds(20),
            of("owners are cut off", Fault.CUT_OFF_OWNERS)
                    .withNodes(5, 6)
                    .with(Workload.WITHOUT_CONTEXTS)
                    .withFaultSeconds(20),
            of("one-way links", Fault.ONE_WAY, Fault.DUPLICATE),
            of("network splits and crashes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.CRASH, Fault.CLEAN_RESTART),
            of("a wiped disk", Fault.WIPE_ONCE, Fault.ISOLATE_ONE),
            of("disks wiped one after another", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE, Fault.REORDER)
                    .withFaultSeconds(25),
            of("foreign volumes", Fault.FOREIGN_VOLUMES, Fault.DUPLICATE, Fault.REORDER)
                    .withFaultSeconds(14),
            of("lost hints", Fault.LOSE_HINTS, Fault.FLAPPING).with(Workload.WEAK_QUORUMS),
            of("a rolled-back disk", Fault.ROLL_BACK_DISK, Fault.CRASH).with(Feature.STRONG_KEYS),
            of("a snapshot restored twice", Fault.RESTORE_SNAPSHOT)
                    .with(Feature.STRONG_KEYS)
                    .withNodes(3, 5)
                    .withFaultSeconds(20),
            of("an image restored twice", Fault.RESTORE_CLEAN_SNAPSHOT)
                    .with(Feature.STRONG_KEYS)
                    .withNodes(3, 5)
                    .withFaultSeconds(20),
            of("a snapshot with a late witness", Fault.LATE_WITNESS)
                    .with(Feature.STRONG_KEYS)
                    .withNodes(3, 4),
            of("all disks restored from snapshots", Fault.RESTORE_ALL_SNAPSHOTS)
                    .with(Feature.STRONG_KEYS)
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
            of("leases while one clock is wrong", Fault.WRONG_CLOCK)
                    .withNodes(3, 5)
                    .with(Workload.STRONG),
            of("all clocks step at once", Fault.CLOCKS_STEP, Fault.ISOLATE_ONE, Fault.CLEAN_RESTART),
            of("paused processes", Fault.PAUSE, Fault.DELAY),
            of("stalled connections", Fault.STALLED_CONNECTIONS).with(Workload.IDLE_KEYS),
            of("pauses and clean restarts", Fault.PAUSE, Fault.CLEAN_RESTART, Fault.CRASH),
            of("duplicates and retries", Fault.DUPLICATE, Fault.REORDER, Fault.DELAY, Fault.SPLIT),
            of("one replica", Fault.CRASH, Fault.DUPLICATE).withReplicas(1),
            of("five replicas", Fault.CRASH, Fault.SPLIT, Fault.DELAY).withReplicas(5),
            of("full queues", Fault.DELAY, Fault.SLOW_DISK).with(Feature.TINY_QUEUES),
            of("crashes at durability interval", Fault.CRASH, Fault.CRASH_ALL, Fault.DROP)
                    .withInterval(100),
            of("values expire", Fault.CRASH, Fault.SPLIT, Fault.DELAY).with(Workload.SHORT_LIVED_VALUES),
            of("values expire despite skewed clocks", Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.ISOLATE_ONE)
                    .with(Workload.SHORT_LIVED_VALUES),
            of("tombstone purges", Fault.CRASH, Fault.DUPLICATE, Fault.DELAY, Fault.LATE_COPIES)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges despite isolated nodes", Fault.ISOLATE_ONE, Fault.FLAPPING, Fault.REORDER)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("a backup restored after tombstone purges", Fault.RESTORE_BACKUP, Fault.CRASH)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges despite rolled-back disks", Fault.ROLL_BACK_DISK, Fault.CRASH, Fault.DUPLICATE)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of("tombstone purges on full disks", Fault.DISK_FULL, Fault.ROLL_BACK_DISK, Fault.CRASH)
                    .with(Workload.MANY_DELETES)
                    .withFaultSeconds(22),
            of(
                            "tombstone purges despite restored disk images",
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
                            "nodes join and leave despite isolated nodes",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.ISOLATE_ONE,
                            Fault.FLAPPING)
                    .with(Workload.WEAK_QUORUMS),
            changing("nodes join and leave while disks stall", Fault.JOIN, Fault.LEAVE, Fault.STALL_AND_CRASH)
                    .with(Workload.BLIND_WRITES),
            changing("nodes join and leave on full disks", Fault.JOIN, Fault.LEAVE, Fault.DISK_FULL, Fault.SLOW_DISK),
            changing(
                    "nodes join and leave despite paused processes", Fault.JOIN, Fault.LEAVE, Fault.PAUSE, Fault.DELAY),
            changing("all nodes crash while the ring changes", Fault.WEIGHT, Fault.JOIN, Fault.CRASH_ALL),
            changing("a dead node is replaced", Fault.REPLACE, Fault.CLEAN_RESTART),
            changing("a dead node is removed", Fault.REMOVE, Fault.WEIGHT),
            changing("a node dies while the ring changes", Fault.REPLACE, Fault.SECOND_COMMIT, Fault.CRASH),
            changing("ring changes are cancelled", Fault.CANCEL, Fault.ISOLATE_ONE),
            changing("a second commit overtakes the first", Fault.SECOND_COMMIT, Fault.DELAY, Fault.SLOW_DISK),
            changing("a member goes back to a snapshot during a change", Fault.ROLL_BACK_DURING_CHANGE),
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

    static final List<Scenario> ALL =
            Stream.concat(FIXED_RING.stream(), CHANGING_RING.stream()).toList();

    private CoreScenarios() {}
}
