package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.NodeChange;
import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingHead;
import dev.gramme.api.cluster.RingOwners;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts rings, staged changes and plans to the JSON of {@code /v1/cluster}. */
final class RingJson {
    private RingJson() {}

    /** The owners of each partition, and during a transition also those in the next ring. */
    static RingOwners of(Topology topology) {
        Ring target = topology.target();
        return owners(topology.settled(), target == null ? null : owners(target, null));
    }

    private static RingOwners owners(Ring ring, @Nullable RingOwners next) {
        return new RingOwners(
                head(ring), ring.owners().stream().map(RingJson::names).toList(), next);
    }

    /** A ring without the owners of its partitions. */
    static RingHead head(Ring ring) {
        return new RingHead(
                ring.version(),
                HexFormat.of().toHexDigits(ring.hash()),
                ring.replicas(),
                ring.partitions(),
                names(ring.memberIds()),
                ring.evicted() instanceof NodeId evicted ? evicted.name() : null);
    }

    static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /** The name of a change for people and logs, such as {@code 7@n1}. */
    static String name(Proposal.Id id) {
        return id.number() + "@" + id.proposer();
    }

    static List<NodeChange> staged(List<StagedChange> changes) {
        return changes.stream().map(RingJson::staged).toList();
    }

    private static NodeChange staged(StagedChange change) {
        boolean isOfReplicas = change.kind() == StagedChange.Kind.REPLICAS;
        return new NodeChange(
                isOfReplicas ? "" : change.node().name(),
                change.kind().name().toLowerCase(Locale.ROOT),
                change.kind() == StagedChange.Kind.WEIGHT ? change.weight() : null,
                change.successor() == null ? null : change.successor().name(),
                change.kind() == StagedChange.Kind.ZONE ? change.zone() : null,
                isOfReplicas ? change.replicas() : null);
    }

    /** Answers with the plan, or with the reason why there is none. */
    static Reply reply(ClusterCommandOutcome outcome) {
        return reply(outcome, false, List.of());
    }

    /** @param hasOwners whether to name the owners of each partition after the change */
    static Reply reply(ClusterCommandOutcome outcome, boolean hasOwners, List<String> moreWarnings) {
        refuse(outcome);
        return Reply.json(200, of(Objects.requireNonNull(outcome.plan()), hasOwners, moreWarnings));
    }

    /** @throws dev.gramme.http.problem.ProblemException with the reason, if the command was refused */
    static void refuse(ClusterCommandOutcome outcome) {
        if (!outcome.refusal().isEmpty()) {
            throw ProblemKind.RING_REFUSED.failed(outcome.refusal());
        }
    }

    private static Plan of(RingPlan plan, boolean hasOwners, List<String> moreWarnings) {
        return new Plan(
                plan.id(),
                head(plan.before()),
                head(plan.after()),
                staged(plan.changes()),
                names(plan.excluded()),
                plan.shares().stream().map(RingJson::share).toList(),
                plan.moves(),
                plan.leastMoves(),
                plan.bytesToMove(),
                Stream.concat(plan.warnings().stream(), moreWarnings.stream()).toList(),
                hasOwners ? plan.after().owners().stream().map(RingJson::names).toList() : null);
    }

    private static Plan.Share share(RingPlan.Share share) {
        return new Plan.Share(
                share.id().name(),
                share.zone(),
                share.weight(),
                share.before(),
                share.after(),
                share.gains(),
                share.bytesToReceive());
    }
}
