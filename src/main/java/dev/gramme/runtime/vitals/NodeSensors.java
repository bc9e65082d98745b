package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.index.PassProgress;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.runtime.loops.BulkDeleteLoop;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.DataLoop;
import dev.gramme.runtime.loops.DataLoops;
import dev.gramme.runtime.loops.DiskReaders;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.vitals.Sensors.Progress;
import dev.gramme.runtime.vitals.Sensors.Use;
import dev.gramme.storage.NodeStorage;
import dev.gramme.transport.PeerTransport;
import dev.gramme.transport.TransportCounts;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Declares what a node watches in itself: its waits, resources, errors and tasks. */
public final class NodeSensors {
    private static final int PEAK_SECONDS = 3;
    private static final String CHECK_DISK = "Check the device, its I/O limits and the kernel log.";
    private static final String ADD_CPU = "Give the node more CPU, or look for a hot key with `gramme top`.";

    /** The state of a data loop when it was last probed. */
    private record LoopState(List<NodeId> avoided, int missedPurges, PassProgress indexes) {}

    private final Sensors sensors = new Sensors();
    private final Map<DataLoop, LoopState> loopStates = new ConcurrentHashMap<>();
    private final ControlLoop control;
    private final DataLoops loops;
    private final NodeStorage storage;
    private final LoadMeters meters;
    private volatile Progress deleteProgress = new Progress(0, 0);

    public NodeSensors(ControlLoop control, DataLoops loops, NodeStorage storage, LoadMeters meters) {
        this.control = control;
        this.loops = loops;
        this.storage = storage;
        this.meters = meters;
    }

    public VitalsWatch watch(
            NodeId self,
            DiskReaders readers,
            PeerTransport transport,
            BulkDeleteLoop deletes,
            Absences absences,
            UnresolvedStart unresolvedStart,
            MachineSensors machine,
            Vertx vertx) {
        watchWaits(readers, vertx);
        machine.declare(sensors, meters, transport.counts());
        watchQueueSlots();
        watchErrors(transport.counts());
        watchClusterTasks();
        watchLocalTasks(deletes);
        return new VitalsWatch(
                self, sensors, meters, transport, control, absences, unresolvedStart, machine, this::isAvoided);
    }

    private boolean isAvoided(NodeId node) {
        return loopStates.values().stream().anyMatch(state -> state.avoided.contains(node));
    }

    private void watchWaits(DiskReaders readers, Vertx vertx) {
        sensors.watchWait("reads from its disk were overdue", readers::oldestReadNanos, CHECK_DISK);
        sensors.watchWait("writes to its disk were overdue", storage::writesStalledNanos, CHECK_DISK);
        sensors.watchLatency("a read from its disk", readers::smallReads, readers::smallReadNanos, CHECK_DISK);
        sensors.watchLatency("an fsync", storage::logFsyncs, storage.fsyncTimes()::totalNanos, CHECK_DISK);
        sensors.watchQueues(
                "a data loop was behind",
                loops.all().stream().map(this::queueOf).toList(),
                ADD_CPU);
        sensors.watchQueues("its gossip was behind", List.<Executor>of(control::probe), ADD_CPU);
        List<Executor> eventLoops = new ArrayList<>();
        ((VertxInternal) vertx).getEventLoopGroup().forEach(eventLoops::add);
        sensors.watchQueues(Vitals.Delay.NETWORK_THREAD, eventLoops, ADD_CPU);
    }

    /** The probe of a data loop also reads its state, which no other thread may do. */
    private Executor queueOf(DataLoop loop) {
        return probe -> loop.inspect(plane -> {
            long nowNanos = System.nanoTime();
            List<NodeId> avoided = control.view().liveness().keySet().stream()
                    .filter(node -> plane.avoids(node, nowNanos))
                    .toList();
            loopStates.put(loop, new LoopState(avoided, plane.missedPurges(), plane.indexPasses()));
            probe.run();
        });
    }

    private void watchQueueSlots() {
        sensors.watchResource(
                "queue slots of a data loop",
                PEAK_SECONDS,
                () -> new Use(
                        loops.all().stream().mapToInt(DataLoop::queued).max().orElse(0), DataLoop.MAX_QUEUED_TASKS),
                ADD_CPU);
    }

    private void watchErrors(TransportCounts counts) {
        sensors.watchErrors("malformed messages from members", counts.malformedMessages::sum);
        sensors.watchErrors("refused bridge connections", counts.refusedConnections::sum);
    }

    private void watchClusterTasks() {
        sensors.watchTask(
                "The ring change",
                45,
                this::ringChange,
                () -> "Resolve what holds it up: "
                        + control.cluster().ring().waitingFor().stream()
                                .limit(3)
                                .collect(Collectors.joining("; ")) + ".");
        sensors.watchTask(
                "The rebuild",
                120,
                () -> new Progress(
                        meters.number("gramme.partitions.lacking") - meters.number("gramme.partitions.lost"),
                        repaired(),
                        membersNot(control.view()::isReadable)),
                () -> "It needs the other owners of its partitions. `gramme repair` shows the details.");
        sensors.watchTask(
                "The repair",
                120,
                () -> new Progress(
                        meters.number("gramme.repair.left"), repaired(), membersNot(control.view()::isReadable)),
                () -> "`gramme repair` shows the details.");
        sensors.watchTask(
                "Hinted handoff",
                60,
                this::handoff,
                () -> "Check the disks and logs of the owners, which are up but don't take their hints.");
        sensors.watchTask(
                "Updating indexes and streams",
                120,
                () -> new Progress(
                        storage.outboxStore().count(),
                        meters.number("gramme.index.debt.paid"),
                        membersNot(control.view()::isWritable)),
                () -> "The updates need a majority of the owners of their entries.");
        sensors.watchTask(
                "Building or checking an index",
                60,
                this::indexPasses,
                () -> "It needs a majority of the owners of each entry.");
        sensors.watchTask(
                "Checking a missed tombstone purge",
                30,
                () -> new Progress(
                        loopStates.values().stream()
                                .mapToInt(LoopState::missedPurges)
                                .sum(),
                        0,
                        membersNot(control.view()::isReadable)),
                () -> "Bring the other owners back: the node discards nothing until they have confirmed the purge.");
    }

    /**
     * No purge starts while a member is away, so there is no failed round to report.
     *
     * @param ageMillis from which tombstones are purged; 0 if never
     */
    public NodeSensors withPurges(long ageMillis) {
        sensors.watchTask(
                Vitals.Stall.PURGES,
                Math.clamp(ageMillis / 1_000, 30, 3_600),
                () -> {
                    List<NodeId> away = membersNot(control.view()::isReadable);
                    return new Progress(
                            ageMillis == 0 || away.isEmpty() ? 0 : 1, meters.number("gramme.collection.keys"), away);
                },
                () ->
                        "Bring back the members that are away: a purge needs all of them, and frees the space of deleted keys.");
        return this;
    }

    private List<NodeId> membersNot(Predicate<NodeId> isAble) {
        return control.view().topology().settled().memberIds().stream()
                .filter(isAble.negate())
                .toList();
    }

    private void watchLocalTasks(BulkDeleteLoop deletes) {
        Executor queue = probe -> deletes.inspect(running -> {
            long position = running.stream()
                    .mapToLong(each -> Objects.hash(each.partition(), each.left(), each.deleted()))
                    .sum();
            deleteProgress = new Progress(running.size(), position);
            probe.run();
        });
        sensors.watchQueues("its upkeep of deletes and tables was behind", List.of(queue), ADD_CPU);
        sensors.watchTask(
                "A background delete", 120, () -> deleteProgress, () -> "Its status says what it is waiting for.");
        sensors.watchTask(
                "The scrub",
                120,
                () -> new Progress(meters.number("gramme.scrub.left"), meters.number("gramme.scrub.bytes")),
                () -> CHECK_DISK);
        sensors.watchTask(
                "Compaction",
                600,
                () -> new Progress(
                        storage.fileStatus().backlogBytes(),
                        storage.fileStatus().merges()
                                + storage.readBytes(BackgroundWork.MERGES)
                                + storage.readBytes(BackgroundWork.COPIES)),
                () -> "It needs free space. " + CHECK_DISK);
    }

    private Progress ringChange() {
        RingStatus ring = control.cluster().ring();
        long done = ring.topology().epoch();
        for (TransitionProgress member : ring.progress().values()) {
            done += member.receivedBytes() + member.received() + Objects.hashCode(member.phase());
        }
        return new Progress(ring.change() == null ? 0 : 1, done);
    }

    private Progress indexPasses() {
        List<PassProgress> all =
                loopStates.values().stream().map(LoopState::indexes).toList();
        return new Progress(
                all.stream().mapToLong(PassProgress::running).sum(),
                all.stream().mapToLong(PassProgress::pagesDone).sum(),
                membersNot(control.view()::isWritable));
    }

    private long repaired() {
        return meters.number("gramme.repair.keys.compared")
                + meters.number("gramme.repair.keys.here")
                + bytesOf(BackgroundWork.RANGES_TAKEN);
    }

    private long bytesOf(BackgroundWork work) {
        return meters.number("gramme.background.bytes", "work", work.name().toLowerCase(Locale.ROOT));
    }

    /** Hints for a member that is down or full are not overdue. */
    private Progress handoff() {
        Map<NodeId, Long> hints = new TreeMap<>(storage.hints().counts());
        hints.entrySet()
                .removeIf(owner -> owner.getValue() == 0 || !control.view().isWritable(owner.getKey()));
        return new Progress(
                hints.values().stream().mapToLong(Long::longValue).sum(),
                meters.number("gramme.hint.delivered"),
                List.copyOf(hints.keySet()));
    }
}
