package dev.gramme.sim.scenario;

import static dev.gramme.sim.scenario.Scenario.changing;
import static dev.gramme.sim.scenario.Scenario.of;

import dev.gramme.sim.faults.Fault;
import java.util.List;

/** Scenarios about the features that Gramme adds to the paper. */
final class FeatureScenarios {
    static final List<Scenario> ALL = List.of(
            of("background deletes while nodes crash", Fault.CRASH, Fault.CRASH_ALL, Fault.ISOLATE_ONE)
                    .with(Workload.BULK_DELETED),
            of("background deletes despite wrong clocks", Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.REORDER)
                    .with(Workload.BULK_DELETED),
            changing("background deletes while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.SPLIT)
                    .with(Workload.BULK_DELETED),
            changing(
                            "background deletes while nodes with wrong clocks join and leave",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.CLOCK_SKEW)
                    .with(Workload.BULK_DELETED),
            of("the founder is wiped while others join it", Fault.WIPE_FOUNDER, Fault.DUPLICATE)
                    .withNodes(1, 1)
                    .withFaultSeconds(25),
            of("the wiped founder founds its cluster again", Fault.SECOND_FOUNDING, Fault.DUPLICATE)
                    .withNodes(1, 1),
            of("requests without contexts despite crashes", Fault.CRASH, Fault.DUPLICATE, Fault.REORDER, Fault.DELAY)
                    .with(Workload.WITHOUT_CONTEXTS),
            of("requests without contexts despite isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Workload.WITHOUT_CONTEXTS),
            changing("requests without contexts while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.WITHOUT_CONTEXTS),
            of("three nodes pause in turn", Fault.PAUSES_IN_TURN).withNodes(3, 3),
            of("nodes pause in turn", Fault.PAUSES_IN_TURN),
            of("a flapping fallback", Fault.FLAPPING)
                    .withNodes(5, 5)
                    .with(Workload.UNREAD_WRITES)
                    .withFaultSeconds(22),
            of("documents", Fault.DUPLICATE, Fault.REORDER).with(Workload.DOCUMENTS),
            of("documents despite crashes", Fault.CRASH, Fault.DUPLICATE, Fault.REORDER, Fault.DELAY)
                    .with(Workload.DOCUMENTS),
            of("documents despite isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Workload.DOCUMENTS),
            of("documents and siblings with short memories", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.CRASH)
                    .with(Feature.DOCUMENTS)
                    .with(Feature.SHORT_MEMORIES),
            of("documents despite wiped disks", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE)
                    .with(Workload.DOCUMENTS)
                    .withFaultSeconds(20),
            of("documents in a restored backup", Fault.RESTORE_BACKUP, Fault.CRASH, Fault.SPLIT)
                    .with(Workload.DOCUMENTS),
            changing("documents while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.DOCUMENTS),
            of("documents expire during network partitions", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Workload.EXPIRING_DOCUMENTS),
            of("lists during crashes, with wrong clocks", Fault.CRASH, Fault.DUPLICATE, Fault.DELAY, Fault.CLOCK_SKEW)
                    .with(Workload.LISTS),
            of("lists with isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Workload.LISTS),
            of("lists in a restored backup", Fault.RESTORE_BACKUP, Fault.CRASH, Fault.SPLIT)
                    .with(Workload.LISTS),
            of(
                            "strong keys despite crashes",
                            Fault.CRASH,
                            Fault.STALL_AND_CRASH,
                            Fault.DUPLICATE,
                            Fault.REORDER,
                            Fault.DELAY)
                    .with(Workload.STRONG),
            of("strong keys at durability interval", Fault.CRASH_ALL, Fault.DROP)
                    .withInterval(100)
                    .with(Workload.STRONG),
            of(
                            "strong keys despite isolated nodes",
                            Fault.SPLIT,
                            Fault.ISOLATE_ONE,
                            Fault.ONE_WAY,
                            Fault.DROP,
                            Fault.DELAY)
                    .with(Workload.STRONG),
            of(
                            "strong keys despite wiped disks",
                            Fault.WIPE_REPEATEDLY,
                            Fault.ISOLATE_ONE,
                            Fault.DROP,
                            Fault.LATE_COPIES)
                    .with(Workload.STRONG)
                    .withFaultSeconds(20),
            of(
                            "strong keys despite wrong clocks",
                            Fault.CLOCK_SKEW,
                            Fault.CLOCK_JUMP,
                            Fault.PAUSE,
                            Fault.STALLED_CONNECTIONS)
                    .with(Workload.STRONG),
            changing(
                            "strong keys while nodes join and leave",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.CRASH,
                            Fault.WIPE_ONCE,
                            Fault.DELAY)
                    .with(Workload.STRONG),
            changing(
                            "strong keys while nodes are replaced",
                            Fault.REPLACE,
                            Fault.SECOND_COMMIT,
                            Fault.CANCEL,
                            Fault.RESTORE_BACKUP)
                    .with(Workload.STRONG),
            of("strong keys during pauses longer than their memory", Fault.LONG_PAUSE)
                    .with(Workload.STRONG)
                    .withFaultSeconds(26),
            of("strong keys during pauses longer than every deadline", Fault.LONG_PAUSE, Fault.DUPLICATE)
                    .with(Workload.STRONG)
                    .withFaultSeconds(66),
            of("transactions", Fault.DUPLICATE).with(Workload.BANK),
            of("transactions during crashes", Fault.CRASH, Fault.STALL_AND_CRASH, Fault.REORDER, Fault.DELAY)
                    .with(Workload.BANK),
            of("transactions while all nodes crash", Fault.CRASH_ALL).with(Workload.BANK),
            of("transactions during network partitions", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.ONE_WAY, Fault.DROP)
                    .with(Workload.BANK),
            of("transactions with wrong clocks", Fault.CLOCK_SKEW, Fault.CLOCK_JUMP, Fault.PAUSE, Fault.LATE_COPIES)
                    .with(Workload.BANK),
            of("transactions with wiped disks", Fault.WIPE_REPEATEDLY, Fault.RESTORE_BACKUP, Fault.DISK_FULL)
                    .with(Workload.BANK)
                    .withFaultSeconds(20),
            changing(
                            "transactions while nodes join and leave",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.CRASH,
                            Fault.RESTORE_BACKUP)
                    .with(Workload.BANK),
            of("items during crashes", Fault.CRASH, Fault.DUPLICATE, Fault.REORDER, Fault.DELAY)
                    .with(Workload.ITEMS),
            of("items during network partitions", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP, Fault.PAUSE)
                    .with(Workload.ITEMS),
            of("items that arrive later than their keys remember", Fault.DELAY, Fault.SLOW_DISK)
                    .with(Workload.ITEMS)
                    .with(Feature.SHORT_MEMORIES),
            of("items during long pauses", Fault.LONG_PAUSE)
                    .with(Workload.ITEMS)
                    .withFaultSeconds(26),
            changing("items while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.ITEMS),
            of("listings of undecided strong keys", Fault.DUPLICATE).with(Feature.UNDECIDED_WRITES, Feature.RECORDS),
            of("queries during crashes and network partitions", Fault.CRASH, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Feature.QUERIES, Feature.SMALL_PAGES),
            changing("queries while nodes join and leave", Fault.JOIN, Fault.LEAVE)
                    .with(Feature.QUERIES),
            of("listings despite isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE)
                    .with(Workload.LISTED),
            of("listings despite wiped disks", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE, Fault.REORDER)
                    .with(Workload.LISTED)
                    .withFaultSeconds(20),
            changing("listings while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.LISTED),
            of("records despite crashes", Fault.CRASH, Fault.STALL_AND_CRASH, Fault.DROP, Fault.REORDER)
                    .with(Workload.RECORDS),
            of("tables are created again", Fault.ISOLATE_ONE, Fault.PAUSE, Fault.STALLED_CONNECTIONS)
                    .with(Workload.TABLES)
                    .with(Feature.RECREATED_TABLES),
            of("a bucket is dropped", Fault.CRASH, Fault.ISOLATE_ONE, Fault.DELAY)
                    .with(Workload.STRONG)
                    .with(Feature.DROPPED_BUCKET),
            of("an emptied bucket becomes strong", Fault.CRASH, Fault.REORDER)
                    .with(Workload.IDLE_KEYS)
                    .with(Feature.EMPTIED_BUCKET),
            of("items expire", Fault.DUPLICATE, Fault.REORDER).with(Workload.TABLES),
            of("items expire during crashes", Fault.CRASH, Fault.CRASH_ALL, Fault.PAUSE, Fault.DELAY)
                    .with(Workload.TABLES),
            of(
                            "items expire during network partitions, with skewed clocks",
                            Fault.SPLIT,
                            Fault.ISOLATE_ONE,
                            Fault.DROP,
                            Fault.CLOCK_SKEW)
                    .with(Workload.TABLES),
            changing("items expire while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.ISOLATE_ONE)
                    .with(Workload.TABLES),
            of("the catalogue during network partitions", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP, Fault.DELAY)
                    .with(Workload.CATALOGUE),
            of(
                            "the catalogue during crashes and pauses",
                            Fault.CRASH,
                            Fault.PAUSE,
                            Fault.DUPLICATE,
                            Fault.REORDER,
                            Fault.CLOCK_SKEW)
                    .with(Workload.CATALOGUE),
            of("the catalogue on full disks", Fault.DISK_FULL, Fault.CRASH, Fault.ISOLATE_ONE)
                    .with(Workload.CATALOGUE),
            changing("the catalogue while nodes join", Fault.JOIN, Fault.CRASH, Fault.DELAY)
                    .with(Workload.CATALOGUE),
            of("changed keys during crashes", Fault.CRASH, Fault.CRASH_ALL, Fault.DELAY)
                    .with(Workload.CHANGED_KEYS),
            of("changed keys during network partitions", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.ONE_WAY, Fault.DROP)
                    .with(Workload.CHANGED_KEYS),
            changing(
                            "changed keys while nodes join and leave",
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.ISOLATE_ONE,
                            Fault.WIPE_ONCE)
                    .with(Workload.CHANGED_KEYS),
            of("a history during crashes", Fault.CRASH, Fault.CRASH_ALL, Fault.DUPLICATE, Fault.REORDER)
                    .with(Workload.HISTORY),
            of("a history with rival publishers", Fault.PAUSE, Fault.FLAPPING, Fault.ONE_WAY, Fault.DELAY, Fault.DROP)
                    .with(Workload.HISTORY),
            changing("a history while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.HISTORY),
            of("a history with a wiped disk and a restore", Fault.WIPE_ONCE, Fault.RESTORE_BACKUP, Fault.SPLIT)
                    .with(Workload.HISTORY),
            of("a history that loses its head", Fault.LOSE_STREAM_HEAD, Fault.DELAY, Fault.DUPLICATE)
                    .with(Workload.HISTORY),
            of("a history that ends", Fault.END_STREAM, Fault.CRASH, Fault.ISOLATE_ONE, Fault.DROP)
                    .with(Workload.HISTORY),
            changing(
                            "a history that ends while nodes join and leave",
                            Fault.END_STREAM,
                            Fault.JOIN,
                            Fault.LEAVE,
                            Fault.WIPE_ONCE)
                    .with(Workload.HISTORY),
            of("indexes", Fault.DUPLICATE, Fault.REORDER).with(Workload.INDEXED),
            of("indexes while all nodes crash", Fault.CRASH_ALL, Fault.CRASH, Fault.DELAY)
                    .with(Workload.INDEXED),
            of("indexes despite isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE, Fault.DROP, Fault.CLOCK_SKEW)
                    .with(Workload.INDEXED),
            of("indexes despite wiped disks", Fault.WIPE_REPEATEDLY, Fault.DROP, Fault.RESTORE_BACKUP)
                    .with(Workload.INDEXED)
                    .withFaultSeconds(20),
            of("indexes despite a lost disk", Fault.WIPE_ONCE, Fault.FLAPPING, Fault.SPLIT)
                    .with(Workload.INDEXED),
            changing("indexes while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.INDEXED),
            of("indexes across an upgrade", Fault.ROLLING_UPGRADE, Fault.ISOLATE_ONE, Fault.CRASH)
                    .with(Workload.INDEXED),
            of("indexes over arrays during network partitions", Fault.SPLIT, Fault.CRASH, Fault.DUPLICATE)
                    .with(Workload.INDEXED_ARRAYS),
            of("indexes over arrays with wiped disks", Fault.WIPE_ONCE, Fault.FLAPPING, Fault.RESTORE_BACKUP)
                    .with(Workload.INDEXED_ARRAYS),
            of("records despite isolated nodes", Fault.SPLIT, Fault.ISOLATE_ONE).with(Workload.RECORDS),
            of("records despite wiped disks", Fault.WIPE_REPEATEDLY, Fault.DUPLICATE)
                    .with(Workload.RECORDS)
                    .withFaultSeconds(20),
            changing("records while nodes join and leave", Fault.JOIN, Fault.LEAVE, Fault.CRASH)
                    .with(Workload.RECORDS));

    private FeatureScenarios() {}
}
