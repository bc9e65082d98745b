package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.ClusterStatus;
import dev.gramme.api.cluster.ClusterVersionStatus;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Member;
import dev.gramme.api.cluster.Members;
import dev.gramme.api.cluster.RingChange;
import dev.gramme.api.cluster.Site;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.controlplane.admin.SiteStatus;
import dev.gramme.protocol.controlplane.admin.VersionStatus;
import dev.gramme.protocol.controlplane.transition.EvictionStatus;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * Builds the JSON of the cluster's status and members. An instance takes this node's view of the cluster when it is
 * created, and serves one request.
 *
 * <p>During a transition, the status shows how far members have copied the partitions that they gain in the target
 * ring.
 */
final class ClusterJson {
    private static final int MIN_PARTITIONS_FOR_ESTIMATE = 8;

    private final LocalNode node;
    private final AntiEntropy antiEntropy;
    private final ClusterSnapshot cluster;
    private final Topology topology;
    private final List<SiteStatus> sites;

    ClusterJson(LocalNode node, RingAdmin ring, AntiEntropy antiEntropy) {
        this.node = node;
        this.antiEntropy = antiEntropy;
        this.cluster = ring.cluster();
        this.sites = ring.sites();
        this.topology = cluster.ring().topology();
    }

    Members members() {
        return new Members(node.clusterName(), node.id().name(), list());
    }

    ClusterStatus status() {
        RingStatus ring = cluster.ring();
        return new ClusterStatus(
                node.clusterName(),
                cluster.clusterId(),
                version(cluster.version()),
                node.id().name(),
                StatusSentence.of(node.id(), cluster, topology, node.hints(), node.pendingUpdates() > 0),
                RingJson.head(topology.settled()),
                ring.change() == null ? null : change(ring, ring.change()),
                ring.waitingFor(),
                RingJson.staged(ring.staged()),
                antiEntropy.partitionsIncomplete(),
                PurgeJson.sum(antiEntropy.purges()),
                node.changesLagMillis(),
                node.problems(),
                list(),
                sites.stream().map(ClusterJson::site).toList(),
                ring.eviction() instanceof EvictionStatus eviction ? evicted(eviction) : null,
                antiEntropy.erasure().withoutBuckets());
    }

    static ClusterVersionStatus version(VersionStatus status) {
        ClusterVersion version = status.version();
        String summary = switch (version) {
            case V0_9 ->
                "cluster version 0.9: nodes can go back to 0.9. It rises once all members have run 1.0 for an hour";
            case HELD -> "cluster version 0.9, held: nodes can go back to 0.9 until 'gramme cluster raise-version'";
            case RISING ->
                "cluster version 0.9, rising to 1.0 once all members have saved that: nodes can't go back to 0.9";
            case V1_0 -> "cluster version 1.0: nodes can't go back to 0.9";
        };
        return new ClusterVersionStatus(
                version.hasRisen() ? "1.0" : "0.9",
                version.allowsPreviousRelease(),
                version == ClusterVersion.HELD,
                version == ClusterVersion.RISING,
                status.obstacles().isEmpty() ? summary : summary + " (" + String.join("; ", status.obstacles()) + ")");
    }

    private static EvictedMember evicted(EvictionStatus eviction) {
        String summary = switch (eviction.stage()) {
            case DUE -> " is due for eviction";
            case COPYING -> " is being evicted";
            case AWAY -> " is evicted";
            case RETURNED -> " has returned after its eviction";
            case REJOINING -> " is rejoining after its eviction";
        };
        String node = eviction.member().name();
        return new EvictedMember(
                node, eviction.stage().name().toLowerCase(Locale.ROOT), node + summary, eviction.waitingFor());
    }

    private static Site site(SiteStatus site) {
        return new Site(
                site.zone(),
                site.members(),
                site.up(),
                site.owners(),
                TimeUnit.NANOSECONDS.toMicros(site.roundTripNanos()) / 1e3,
                site.hints(),
                TimeUnit.NANOSECONDS.toMillis(site.lagNanos()));
    }

    private List<Member> list() {
        SortedMap<NodeId, Long> hints = node.hints();
        return cluster.members().stream()
                .map(member -> member(member, hints.getOrDefault(member.id(), 0L)))
                .toList();
    }

    private Member member(MemberState member, long hints) {
        return new Member(
                member.id().name(),
                member.zone(),
                member.weight(),
                member.bridge(),
                member.http(),
                member.liveness().name().toLowerCase(Locale.ROOT),
                member.servingState().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                member.writable(),
                member.lastHeardMillis(),
                topology.members().contains(member.id()),
                member.partitions(),
                member.after(),
                member.storedBytes(),
                member.progress().settled(),
                member.program(),
                member.problem().isEmpty() ? node.whyAway(member.id()).orElse("") : member.problem(),
                hints);
    }

    private RingChange change(RingStatus ring, Proposal.Id id) {
        long perPartition = bytesPerPartition();
        List<RingChange.Progress> members = cluster.members().stream()
                .filter(member -> topology.requiredMembers().contains(member.id()))
                .map(member -> progress(
                        member, ring.progress().getOrDefault(member.id(), TransitionProgress.NONE), id, perPartition))
                .toList();
        Ring target = topology.target();
        return new RingChange(members, RingJson.name(id), target == null ? null : RingJson.head(target));
    }

    /**
     * Shows how many of the partitions that a member gains it has received, and estimates the bytes in total and the
     * seconds left. A member whose report is not about this change yet counts as not having begun.
     *
     * @param perPartition the estimated bytes of one partition
     */
    private static RingChange.Progress progress(
            MemberState member, TransitionProgress progress, Proposal.Id change, long perPartition) {
        boolean takesPart = change.equals(progress.proposal());
        int gained = takesPart ? progress.gained() : Math.max(0, member.after() - member.partitions());
        int received = takesPart ? progress.received() : 0;
        long bytes = takesPart ? progress.receivedBytes() : 0;
        long bytesPerSecond = takesPart ? progress.bytesPerSecond() : 0;
        long expected =
                received == gained ? bytes : Math.max(bytes, gained * perPartition(bytes, received, perPartition));
        return new RingChange.Progress(
                member.id().name(),
                takesPart && progress.phase() != null ? progress.phase().name().toLowerCase(Locale.ROOT) : "none",
                gained,
                received,
                bytes,
                expected,
                bytesPerSecond,
                received < gained && bytesPerSecond > 0 ? Math.ceilDiv(expected - bytes, bytesPerSecond) : null);
    }

    /**
     * Estimates the bytes of one partition. The partitions received so far give the better estimate once there are
     * some: members may report several times the bytes that a transfer moves.
     *
     * @param stored the estimate from what the members report
     */
    private static long perPartition(long bytes, int received, long stored) {
        return received < MIN_PARTITIONS_FOR_ESTIMATE ? stored : bytes / received;
    }

    /** Estimates the bytes that an owner stores for one partition, from the reports of the settled ring's members. */
    private long bytesPerPartition() {
        long bytes = 0;
        long held = 0;
        for (MemberState member : cluster.members()) {
            if (member.partitions() > 0 && member.storedBytes() > 0) {
                bytes += member.storedBytes();
                held += member.partitions();
            }
        }
        return held == 0 ? 0 : bytes / held;
    }
}
