package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingDiff;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the {@link RingPlan} that an operator reviews before committing the staged changes: the members afterwards, the
 * next ring, and what it costs. It changes nothing.
 *
 * <p><em>Excluded</em> members were declared permanently gone or are being evicted, so the transition does not wait for
 * them.
 */
final class RingPlanner {
    private final Ring settled;
    private final SortedMap<NodeId, MemberDescriptor> descriptors;
    private final ChangeValidator changeValidator;
    private final ClaimCache claimCache;
    private final KnownStorage storage;
    private final boolean hasSites;

    RingPlanner(
            Ring settled,
            SortedMap<NodeId, MemberDescriptor> descriptors,
            ChangeValidator changeValidator,
            ClaimCache claimCache,
            KnownStorage storage,
            boolean hasSites) {
        this.storage = storage;
        this.settled = settled;
        this.descriptors = descriptors;
        this.changeValidator = changeValidator;
        this.claimCache = claimCache;
        this.hasSites = hasSites;
    }

    /**
     * The members of the next ring, before its claim.
     *
     * @param refusal why there can be no plan; empty if there can be
     */
    private record Draft(
            Optional<Rejection> refusal, List<StagedChange> changes, PlannedMembers members, List<String> warnings) {}

    /**
     * The claim that {@link #plan} needs; null if none.
     *
     * @param staged in order of node
     */
    @Nullable
    ClaimRequest claimRequest(List<StagedChange> staged) {
        Draft draft = draft(staged);
        return draft.refusal().isEmpty() ? draft.members().claimRequest() : null;
    }

    /** @param staged in order of node */
    ClusterCommandOutcome plan(List<StagedChange> staged) {
        Draft draft = draft(staged);
        if (draft.refusal().isPresent()) {
            return ClusterCommandOutcome.refused(draft.refusal().get().reason());
        }
        Ring after = draft.members().ring(claimCache);
        if (after.replicas() == settled.replicas()
                && after.members().equals(settled.members())
                && Objects.equals(after.eviction(), settled.eviction())
                && after.owners().equals(settled.owners())) {
            return ClusterCommandOutcome.refused(
                    "nothing would change: the ring is already what the changes ask for. To withdraw a change in progress: `gramme cluster cancel`");
        }
        SortedSet<NodeId> excluded = draft.members().excluded();
        List<String> warnings = new ArrayList<>(draft.warnings());
        warnings.addAll(PlanWarnings.ofAbsentMembers(
                settled,
                after,
                excluded,
                changeValidator::isUp,
                node -> changeValidator.remedyForAbsent(node, draft.changes())));
        warnings.addAll(PlanWarnings.ofRebuilds(settled, after, storage, changeValidator.remedies()));
        warnings.addAll(PlanWarnings.of(settled, after, excluded));
        warnings.addAll(ChosenQuorums.warnings(changeValidator.buckets(), settled, after));
        warnings.addAll(PlanWarnings.ofConfiguredZones(after, descriptors.values()));
        if (hasSites) {
            warnings.addAll(PlanWarnings.ofSites(settled, after, excluded));
        }
        return new ClusterCommandOutcome("", plan(after, draft.changes(), excluded, warnings));
    }

    /**
     * Validates the changes and applies them to the members. An impossible join or eviction, or an impossible change of
     * a node outside the ring, is left out with a warning. These lapse in normal operation, as when a joining node
     * stops or an absent member returns, and must not block the rest. Any other rejection refuses the whole plan. That
     * includes a change of N, which is staged under the placeholder id {@link StagedChange#CLUSTER}.
     */
    private Draft draft(List<StagedChange> staged) {
        List<String> warnings = new ArrayList<>();
        List<StagedChange> changes = new ArrayList<>();

        for (StagedChange change : staged) {
            // A node that replaces a member enters the ring by that change, so its own join is skipped.
            if (change.kind() == StagedChange.Kind.JOIN
                    && staged.stream().anyMatch(other -> change.node().equals(other.successor()))) {
                continue;
            }
            List<StagedChange> others = new ArrayList<>(staged);
            others.remove(change);
            Optional<Rejection> rejection = changeValidator.rejection(change, others);
            if (rejection.isEmpty()) {
                changes.add(change);
            } else if (change.kind() == StagedChange.Kind.JOIN
                    || change.kind() == StagedChange.Kind.EVICT
                    || (change.kind() != StagedChange.Kind.REPLICAS
                            && !settled.members().containsKey(change.node()))) {
                warnings.add("left out: " + rejection.get().reason());
            } else {
                String refusal = rejection.get().reason() + ". To forget all staged changes: `gramme cluster cancel`";
                return new Draft(Rejection.of(refusal), changes, new PlannedMembers(settled), warnings);
            }
        }
        PlannedMembers members = new PlannedMembers(settled);
        changes.forEach(change -> members.apply(change, descriptors));
        return new Draft(rejectionOfMembers(changes, members, warnings), changes, members, warnings);
    }

    private Optional<Rejection> rejectionOfMembers(
            List<StagedChange> changes, PlannedMembers members, List<String> warnings) {
        if (changes.isEmpty()) {
            return Rejection.of(
                    "nothing is staged" + (warnings.isEmpty() ? "" : " that is possible now (" + warnings.get(0) + ")")
                            + ": stage a change first, with `gramme cluster join`, `leave`, `replace`, `remove`, `weight`,"
                            + " `zone` or `replicas`");
        }
        if (members.byId().isEmpty()) {
            return Rejection.of("no member would be left");
        }
        return members.byId().size() <= Ring.MAX_MEMBERS
                ? Optional.empty()
                : Rejection.of(
                        members.byId().size() + " members would be in the ring, which may have " + Ring.MAX_MEMBERS);
    }

    /** Plans the transition in progress without the {@code dead} members: the others no longer wait for them. */
    ClusterCommandOutcome planExclusions(Proposal inProgress, SortedSet<NodeId> dead, List<StagedChange> staged) {
        Ring target = Objects.requireNonNull(inProgress.target());
        List<StagedChange> changes =
                staged.stream().filter(c -> dead.contains(c.node())).toList();
        for (StagedChange change : changes) {
            Optional<Rejection> rejection = changeValidator.rejection(change, List.of());
            if (rejection.isPresent()) {
                return ClusterCommandOutcome.refused(rejection.get().reason());
            }
        }
        SortedSet<NodeId> excluded = inProgress.without(dead).excluded();
        List<String> warnings = new ArrayList<>();
        warnings.add("the change in progress can't be altered any more, and completes without waiting for " + dead);
        warnings.addAll(PlanWarnings.ofAbsentMembers(
                settled, target, excluded, changeValidator::isUp, changeValidator.remedies()::startOrRemove));
        for (NodeId node : dead) {
            if (target.members().containsKey(node)) {
                warnings.add(node + " is still in ring " + target.version()
                        + ": once that ring is settled, remove it again");
            }
        }
        return new ClusterCommandOutcome("", plan(target, changes, excluded, warnings));
    }

    private RingPlan plan(Ring after, List<StagedChange> changes, SortedSet<NodeId> excluded, List<String> warnings) {
        RingDiff diff = RingDiff.between(settled, after);
        SortedMap<NodeId, Intake> intakes = storage.intakes(settled, after, descriptors);
        SortedMap<NodeId, RingMember> allMembers = new TreeMap<>(settled.members());
        allMembers.putAll(after.members());
        List<RingPlan.Share> shares = new ArrayList<>();
        for (RingMember member : allMembers.values()) {
            NodeId id = member.id();
            Intake intake = intakes.getOrDefault(id, Intake.NONE);
            shares.add(new RingPlan.Share(
                    id,
                    member.zone(),
                    member.weight(),
                    settled.ownedPartitions(id),
                    after.ownedPartitions(id),
                    intake.partitions(),
                    intake.bytes(),
                    intake.largestBytes()));
        }
        int moves = diff.gained().size();
        return new RingPlan(
                id(after, changes, excluded),
                settled,
                after,
                changes,
                excluded,
                shares,
                moves,
                diff.leastPossible(),
                intakes.values().stream().mapToLong(Intake::bytes).sum(),
                warnings);
    }

    /**
     * The plan's id, which a commit must name so that it starts only what was reviewed. Eight hexadecimal digits are
     * enough against mistakes, and short enough to type.
     */
    private String id(Ring after, List<StagedChange> changes, SortedSet<NodeId> excluded) {
        long hash = settled.hash();
        for (StagedChange change : changes) {
            String description = change.node() + " " + change.kind() + " " + change.weight() + " " + change.successor();
            hash = 31 * hash + description.hashCode();
        }
        // The proposal is made only for its hash of the ring and the exclusions. Its number and proposer are dummies.
        hash = 31 * hash
                + new Proposal(0, after.members().firstKey(), settled.version(), after, excluded)
                        .id()
                        .hash();
        return HexFormat.of().toHexDigits((int) (hash ^ hash >>> 32));
    }
}
