package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlSettings;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.controlplane.transition.RingTransition;
import dev.gramme.protocol.controlplane.transition.StagedChanges;
import dev.gramme.protocol.controlplane.transition.TransferProgress;
import dev.gramme.protocol.controlplane.transition.TransferRefusals;
import dev.gramme.protocol.controlplane.transition.TransitionBlockers;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operators' side of {@link dev.gramme.protocol.controlplane.RingAgreement}. It creates the {@link ClusterAdmin}
 * that carries out a command, and collects the data planes' reports about transfers for the {@link RingStatus}.
 *
 * <p>If two proposals compete, the higher one wins, unless the members have already locked the other.
 */
public final class RingOperations {
    private final ControlSettings settings;
    private final RingTransition transition;
    private final StagedChanges staged;
    private final Supplier<Catalogue> buckets;
    private final ClaimCache claimCache = new ClaimCache();
    private final TransferProgress transferProgress = new TransferProgress();
    private final TransferRefusals transferRefusals = new TransferRefusals();

    public RingOperations(
            ControlSettings settings, RingTransition transition, StagedChanges staged, Supplier<Catalogue> buckets) {
        this.settings = settings;
        this.transition = transition;
        this.staged = staged;
        this.buckets = buckets;
    }

    /** @param rival a higher proposal that this node can't switch to; null if there is none */
    public ClusterAdmin clusterAdmin(
            @Nullable Proposal rival,
            SortedMap<NodeId, MemberDescriptor> known,
            SortedMap<NodeId, Liveness> liveness,
            KnownStorage storage) {
        return new ClusterAdmin(
                settings.self(),
                transition,
                staged,
                rival,
                known,
                liveness,
                buckets.get(),
                claimCache,
                storage,
                settings.timings().zoneRoundTripMillis() > 0);
    }

    public void cacheClaim(ClaimRequest request, Ring answer) {
        claimCache.put(request, answer);
    }

    public TransferProgress transferProgress() {
        return transferProgress;
    }

    /** Another transition has begun, or the last one has ended. */
    public void transitionChanged() {
        transferProgress.restart();
        transferRefusals.clearAll();
    }

    public void received(ControlEvent.PartitionReceived received) {
        if (isCurrentChange(received.proposal())) {
            transferProgress.partitionReceived();
            transferRefusals.resolved(received.partition());
        }
    }

    public void progressed(ControlEvent.TransferProgressed progressed) {
        if (isCurrentChange(progressed.proposal())) {
            transferProgress.add(progressed.bytes());
            transferRefusals.resolved(progressed.partition());
        }
    }

    public void refused(ControlEvent.TransferRefused refused) {
        if (isCurrentChange(refused.proposal())) {
            transferRefusals.add(refused.partition(), refused.source(), refused.why());
        }
    }

    /**
     * A data plane's report may arrive after its change has been superseded, and must not be shown for the next one.
     */
    private boolean isCurrentChange(Proposal.Id change) {
        Proposal proposal = transition.proposal();
        return proposal != null && proposal.id().equals(change);
    }

    /**
     * @param error why the newest state of the ring is not on the disk; empty if it is
     * @param missingZones why there is no first ring yet; empty if that does not wait for a zone
     */
    public RingStatus status(
            @Nullable Proposal rival,
            String error,
            SortedMap<NodeId, TransitionProgress> progress,
            SortedMap<NodeId, Liveness> liveness,
            List<String> missingZones) {
        // Operators are told of a rival only while a lock keeps this node from switching to it. Its committer would
        // otherwise not learn why the other change goes on.
        Proposal waiting = transition.isLocked() ? rival : null;
        List<String> waitingFor = new ArrayList<>();
        if (!error.isEmpty()) {
            waitingFor.add(
                    "this node can't store the ring on its disk, and takes no further step until it can: " + error);
        }
        waitingFor.addAll(missingZones);
        // If zones are missing, the blockers would only add that no member has sent a ring, which is the wrong cause.
        if (missingZones.isEmpty()) {
            waitingFor.addAll(TransitionBlockers.lines(transition.topology(), waiting, progress, liveness));
            waitingFor.addAll(transferRefusals.lines());
        }
        return new RingStatus(transition.topology(), progress, waitingFor, staged.wanted());
    }
}
