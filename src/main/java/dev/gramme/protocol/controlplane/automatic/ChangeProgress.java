package dev.gramme.protocol.controlplane.automatic;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.controlplane.admin.Intake;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.controlplane.admin.PlanSpace;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/** Judges whether the receivers of a ring change in progress have room for what they still lack. It changes nothing. */
final class ChangeProgress {
    /** @param extraBytes what the receiver should need beyond the estimate in another attempt */
    record Shortage(NodeId receiver, long extraBytes, String reason) {}

    private final KnownCluster cluster;
    private final Proposal.Id proposal;
    private final KnownStorage storage;
    private final SortedMap<NodeId, Intake> intakes;

    ChangeProgress(KnownCluster cluster, Proposal.Id proposal, KnownStorage storage) {
        this.cluster = cluster;
        this.proposal = proposal;
        this.storage = storage;
        Topology topology = cluster.topology();
        this.intakes = storage.intakes(topology.settled(), topology.latest(), cluster.descriptors());
    }

    /**
     * Whether all members have copied their partitions. This node is judged by its count of partitions, because as the
     * proposer it holds back its phase RECEIVED.
     */
    boolean isCopied(NodeId self) {
        Topology topology = cluster.topology();
        return topology.requiredMembers().stream().allMatch(node -> {
            TransitionProgress progress = progressOf(node);
            return progress.phase() instanceof Phase phase
                    && (node.equals(self) ? progress.received() == progress.gained() : phase.isAtLeast(Phase.RECEIVED));
        });
    }

    private TransitionProgress progressOf(NodeId node) {
        return cluster.descriptors().get(node) instanceof MemberDescriptor descriptor
                        && proposal.equals(descriptor.progress().proposal())
                ? descriptor.progress()
                : TransitionProgress.NONE;
    }

    /**
     * Finds a receiver that can't finish. A file that is being copied takes space before it counts as received, so the
     * largest missing partition is left out, or it would count twice.
     */
    Optional<Shortage> certainShortage() {
        return shortage(intake -> intake.missingBytes() - intake.largestMissingBytes());
    }

    /** Whether everything fits, even if the free space was measured before any of the data had arrived. */
    boolean certainlyFits() {
        return shortage(Intake::bytes).isEmpty();
    }

    /** As {@link #certainShortage}, for reports that were made after the copying had ended. */
    Optional<Shortage> finalShortage() {
        return shortage(intake -> 0);
    }

    private Optional<Shortage> shortage(ToLongFunction<Intake> bytesToCome) {
        for (NodeId node : intakes.keySet()) {
            Intake intake = intakes.get(node);
            long freeBytes =
                    storage.reports().getOrDefault(node, StorageReport.UNKNOWN).freeBytes();
            if (cluster.isFull(node)) {
                return Optional.of(shortage(node, intake, "the disk of " + node + " was full"));
            }
            if (bytesToCome.applyAsLong(intake) > freeBytes - PlanSpace.reserveBytes(intake.largestBytes())) {
                return Optional.of(shortage(
                        node, intake, node + " was running out of disk space (" + Units.bytes(freeBytes) + " free)"));
            }
        }
        return Optional.empty();
    }

    /**
     * The data that has arrived may have taken twice its size, in the commit log and in the files. So another attempt
     * needs that much more room, and at least a quarter more, so that repeated attempts come to an end.
     */
    private Shortage shortage(NodeId node, Intake intake, String reason) {
        long arrivedBytes = Math.max(
                intake.bytes() - intake.missingBytes(), progressOf(node).receivedBytes());
        return new Shortage(node, Math.max(arrivedBytes, intake.bytes() / 4), reason);
    }
}
