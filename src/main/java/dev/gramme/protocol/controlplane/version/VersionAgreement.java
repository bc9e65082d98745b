package dev.gramme.protocol.controlplane.version;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.VersionStatus;
import dev.gramme.protocol.membership.MembershipEffects;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message.VersionReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in raising the cluster version. Until the version has risen, the first member exchanges reports with
 * all others every second, and takes the steps. Each other node exchanges one with a single peer, to learn what it has
 * missed. A cluster whose version has risen sends nothing.
 */
public final class VersionAgreement {
    private static final long ASK_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final RingAgreement ring;
    private final Swim swim;
    private final MembershipEffects out;
    private final long trialEndNanos;

    /** Those of the last second. An older one may be from a member that has since been held, or stopped to go back. */
    private final SortedMap<NodeId, VersionReport> reports = new TreeMap<>();

    /** By number, the version that each unanswered request of an operator waits to see on the disk. */
    private final SortedMap<Long, ClusterVersion> requests = new TreeMap<>();

    private long nextAskNanos;
    private long asked;

    /** A step of this node, which it tells the others once it is saved. */
    private @Nullable ClusterVersion untold;

    public VersionAgreement(RingAgreement ring, Swim swim, MembershipEffects out, Duration trial, long nowNanos) {
        this.self = swim.localDescriptor().id();
        this.ring = ring;
        this.swim = swim;
        this.out = out;
        this.trialEndNanos = nowNanos + trial.toNanos();
        this.nextAskNanos = nowNanos;
    }

    public VersionStatus status() {
        ClusterVersion saved = ring.clusterVersion();
        return new VersionStatus(saved, saved.hasRisen() ? List.of() : obstacles());
    }

    /** Takes an operator's request for HELD or RISING, which {@link #advance} answers once it is on the disk. */
    public void request(long request, ClusterVersion wanted, List<ControlEffect> effects) {
        if (ring.identity().version().compareTo(wanted) < 0) {
            // A hold is useful while members are down or not upgraded yet. It only needs a cluster to belong to.
            List<String> obstacles =
                    wanted == ClusterVersion.HELD && ring.identity().id() != 0 ? List.of() : obstacles();
            if (!obstacles.isEmpty()) {
                effects.add(refusal(request, "the cluster version can't change yet: " + String.join("; ", obstacles)));
                return;
            }
            stepTo(wanted);
        }
        requests.put(request, wanted);
    }

    public void received(NodeId from, VersionReport report, long nowNanos) {
        // A member that has lost its disk may have founded a cluster of its own, which has the newest version.
        if (report.clusterId() != ring.identity().id() || !isOfRunningProcess(from, report)) {
            return;
        }
        reports.put(from, report);
        ring.setIdentity(ring.identity().withVersion(ring.identity().version().max(report.version())));
        if (!report.isAnswer()) {
            out.send(from, report(/* isAnswer= */ true, nowNanos));
        }
        if (isFirstMember()) {
            decide(nowNanos);
        }
    }

    /** Must be called after each event. */
    public void advance(long nowNanos, List<ControlEffect> effects) {
        ClusterVersion saved = ring.clusterVersion();
        requests.entrySet().removeIf(request -> answer(request.getKey(), request.getValue(), saved, effects));
        if (untold != null && saved.compareTo(untold) >= 0) {
            untold = null;
            ask(peers(), nowNanos);
        }
        if (saved.hasRisen() || ring.identity().id() == 0 || nowNanos < nextAskNanos) {
            return;
        }
        nextAskNanos = nowNanos + ASK_NANOS;
        reports.clear();
        List<NodeId> peers = peers();
        if (isFirstMember()) {
            // A member without others gets no reports.
            decide(nowNanos);
            ask(peers, nowNanos);
        } else if (!peers.isEmpty()) {
            ask(List.of(peers.get((int) (asked++ % peers.size()))), nowNanos);
        }
    }

    private void decide(long nowNanos) {
        ClusterVersion newest = ring.identity().version();
        if (newest == ClusterVersion.V0_9
                && nowNanos >= trialEndNanos
                && allOthersReport(VersionReport::consents)
                && obstacles().isEmpty()) {
            stepTo(ClusterVersion.RISING);
        } else if (newest == ClusterVersion.RISING
                && newest == ring.clusterVersion()
                && allOthersReport(report -> !report.version().allowsPreviousRelease())) {
            stepTo(ClusterVersion.V1_0);
        }
    }

    private boolean allOthersReport(Predicate<VersionReport> condition) {
        return members().stream()
                .filter(member -> !member.equals(self))
                .allMatch(member -> reports.get(member) instanceof VersionReport report && condition.test(report));
    }

    private boolean isFirstMember() {
        return members().stream().limit(1).anyMatch(self::equals);
    }

    private boolean isOfRunningProcess(NodeId node, VersionReport report) {
        return swim.descriptor(node) instanceof MemberDescriptor descriptor && descriptor.bootId() == report.bootId();
    }

    private void stepTo(ClusterVersion next) {
        ring.setIdentity(ring.identity().withVersion(next));
        untold = next;
    }

    private boolean answer(long request, ClusterVersion wanted, ClusterVersion saved, List<ControlEffect> effects) {
        if (wanted == ClusterVersion.HELD && !ring.identity().version().allowsPreviousRelease()) {
            effects.add(refusal(request, "the cluster version has already risen, and can't be lowered"));
        } else if (saved.compareTo(wanted) >= 0) {
            effects.add(new ControlEffect.Administered(request, ClusterCommandOutcome.DONE));
        } else if (!ring.saveError().isEmpty()) {
            effects.add(refusal(request, ring.saveError() + ". The change takes effect if a later write succeeds"));
        } else {
            return false;
        }
        return true;
    }

    private static ControlEffect refusal(long request, String reason) {
        return new ControlEffect.Administered(request, ClusterCommandOutcome.refused(reason));
    }

    private void ask(List<NodeId> nodes, long nowNanos) {
        nodes.forEach(node -> out.send(node, report(/* isAnswer= */ false, nowNanos)));
    }

    private VersionReport report(boolean isAnswer, long nowNanos) {
        boolean consents = nowNanos >= trialEndNanos && ring.identity().version() != ClusterVersion.HELD;
        return new VersionReport(
                swim.localDescriptor().bootId(), ring.identity().id(), ring.clusterVersion(), consents, isAnswer);
    }

    /** The nodes whose directories the cluster relies on: those of both rings that are not declared gone. */
    private SortedSet<NodeId> members() {
        Topology topology = ring.topology();
        SortedSet<NodeId> members = new TreeSet<>(topology.membersAndEvicted());
        members.removeIf(member -> !topology.serves(member) && !member.equals(topology.evicted()));
        return members;
    }

    private List<NodeId> peers() {
        return swim.descriptors().values().stream()
                .filter(node -> !node.id().equals(self) && isUp(node) && !node.runsPreviousRelease())
                .map(MemberDescriptor::id)
                .toList();
    }

    private List<String> obstacles() {
        List<String> obstacles = new ArrayList<>();
        // A node outside the ring counts while it is up: it may be about to join, or still hold hints.
        SortedSet<NodeId> nodes = members();
        swim.descriptors().values().stream().filter(this::isUp).forEach(node -> nodes.add(node.id()));
        for (NodeId id : nodes) {
            if (!(swim.descriptor(id) instanceof MemberDescriptor node && isUp(node))) {
                obstacles.add(id + " is not up");
            } else if (node.runsPreviousRelease()) {
                obstacles.add(id + " runs " + node.program());
            }
        }
        return obstacles.isEmpty() && ring.identity().id() == 0
                ? List.of(self + " does not know the cluster's id yet")
                : obstacles;
    }

    private boolean isUp(MemberDescriptor node) {
        return node.id().equals(self) || swim.isAlive(node.id());
    }
}
