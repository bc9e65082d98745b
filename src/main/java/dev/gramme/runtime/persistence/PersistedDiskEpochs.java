package dev.gramme.runtime.persistence;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.runtime.metrics.NodeMetrics;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.storage.NodeStorage;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jboss.logging.Logger;

/**
 * Stores the disk epochs by which a node detects that its disk was rolled back, and reports a rollback to the operator.
 */
public final class PersistedDiskEpochs {
    private static final Logger LOG = Logger.getLogger("gramme");

    /** A rebuild may end within seconds, so the report outlasts it. */
    private static final Duration REPORTED_FOR = Duration.ofHours(1);

    private final NodeId self;
    private final NodeStorage storage;
    private volatile long foundNanos;
    private volatile String report = "";
    private volatile OptionalLong emptyStartNanos = OptionalLong.empty();
    private boolean isFailing;

    public PersistedDiskEpochs(NodeId self, NodeStorage storage) {
        this.self = self;
        this.storage = storage;
    }

    public static SavedDiskEpochs load(NodeStorage storage) {
        byte[] blob = storage.loadEpochs();
        try {
            return blob == null ? SavedDiskEpochs.NONE : SavedDiskEpochs.decode(blob);
        } catch (MalformedException e) {
            throw StartRefusedException.unreadable("marks", e);
        }
    }

    /** Waits for the disk. Call it from one thread. */
    public ControlEvent.EpochsSaved save(ControlEffect.SaveEpochs write) {
        boolean isRebuilding = false;
        try {
            NodeId witness = write.witness();
            if (witness != null) {
                report(witness);
                storage.dots().renewActor();
                storage.dots().renewHintActor();
                storage.incompletePartitions().markAllIncomplete();
                isRebuilding = true;
            }
            if (write.isWiped()) {
                reportEmptyStart();
                storage.incompletePartitions().markAllDamaged();
                isRebuilding = true;
            }
            storage.saveEpochs(write.epochs().encode());
            isFailing = false;
        } catch (RuntimeException | Error e) {
            // The control plane must learn of every failure, or it would never try again.
            if (!isFailing) {
                LOG.warnf(e, "the marks that reveal rolled-back disks could not be written; the node keeps trying");
            }
            isFailing = true;
        }
        return new ControlEvent.EpochsSaved(isRebuilding, !isFailing);
    }

    private void report(NodeId witness) {
        boolean isNews = rollback().isEmpty();
        foundNanos = System.nanoTime();
        report = "the disk of " + self + " was rolled back: " + witness
                + " has seen a later state of it. The node rebuilds its partitions from the other owners, so start any"
                + " that are down. If several disks were rolled back, writes since the snapshots may be lost: restore"
                + " a newer backup if there is one";
        if (isNews) {
            LOG.warn(report);
        }
    }

    private void reportEmptyStart() {
        if (emptyStartNanos.isEmpty()) {
            emptyStartNanos = OptionalLong.of(System.nanoTime());
            emptyStart().ifPresent(LOG::warn);
        }
    }

    /** Describes a recent start on an empty directory of a member that has had data, and the remedy. */
    public Optional<String> emptyStart() {
        return emptyStartNanos.stream().anyMatch(nanos -> System.nanoTime() - nanos < REPORTED_FOR.toNanos())
                ? Optional.of(self + " started on an empty data directory, although other members remember an earlier"
                        + " one, and copies its partitions from them. If you have replaced its disk, there is nothing to"
                        + " do. If its volume is missing, wait until all other members are up, then stop it, mount the"
                        + " volume and start it again. `--empty-data refuse` prevents such a start")
                : Optional.empty();
    }

    /** Describes a recent rollback and its remedy. */
    public Optional<String> rollback() {
        return Optional.of(report)
                .filter(text -> !text.isEmpty() && System.nanoTime() - foundNanos < REPORTED_FOR.toNanos());
    }

    public void register(NodeMetrics metrics) {
        metrics.gauge(
                "gramme.disk.rolled.back",
                "1 for an hour after this node has learned that its disk was rolled back",
                () -> rollback().isPresent() ? 1 : 0);
    }
}
