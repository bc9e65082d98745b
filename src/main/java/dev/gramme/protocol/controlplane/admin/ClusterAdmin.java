package dev.gramme.protocol.controlplane.admin;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.RemovalAdvice;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.controlplane.transition.RingTransition;
import dev.gramme.protocol.controlplane.transition.StagedChanges;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.StagedChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one {@link ClusterCommand} of an operator. {@link RingOperations} creates an instance for each command.
 *
 * <p>The operator stages changes, reviews the plan that {@link RingPlanner} makes of them, and commits it as a
 * {@link Proposal}. The change can be cancelled until a member is LOCKED.
 *
 * <p>A LOCKED member keeps its proposal, so that the change can complete. A lock is <em>assumed</em> if this node
 * adopted the proposal with an empty disk and may have been LOCKED before; it is <em>seen</em> if this node or a
 * required member is known to be LOCKED. A <em>withdrawal</em> is a proposal without a ring, which cancels a lower one:
 * of two proposals, the one with the higher number wins. The <em>required</em> members are those of either ring, except
 * for the dead ones that an operator has <em>excluded</em>.
 */
public final class ClusterAdmin {
    private final NodeId self;
    private final RingTransition transition;
    private final StagedChanges staged;
    private final @Nullable Proposal rival;
    private final SortedMap<NodeId, MemberDescriptor> descriptors;
    private final SortedMap<NodeId, Liveness> liveness;
    private final Catalogue buckets;
    private final ClaimCache claimCache;
    private final KnownStorage storage;
    private final boolean hasSites;

    /** @param rival a higher proposal that this node can't switch to; null if there is none */
    public ClusterAdmin(
            NodeId self,
            RingTransition transition,
            StagedChanges staged,
            @Nullable Proposal rival,
            SortedMap<NodeId, MemberDescriptor> descriptors,
            SortedMap<NodeId, Liveness> liveness,
            Catalogue buckets,
            ClaimCache claimCache,
            KnownStorage storage,
            boolean hasSites) {
        this.storage = storage;
        this.self = self;
        this.transition = transition;
        this.staged = staged;
        this.rival = rival;
        this.descriptors = descriptors;
        this.liveness = liveness;
        this.buckets = buckets;
        this.claimCache = claimCache;
        this.hasSites = hasSites;
    }

    /** @param propose receives the proposal that a command makes */
    public ClusterCommandOutcome administer(ClusterCommand command, Consumer<Proposal> propose) {
        if (transition.settled().version() == 0) {
            return ClusterCommandOutcome.refused(
                    self + " knows no ring yet: wait until it has heard from a member, or ask a member");
        }
        if (shouldAskAnotherMember() && !(command instanceof ClusterCommand.Join)) {
            return ClusterCommandOutcome.refused(self + " has lost its disk during this change of the ring, and does"
                    + " not know how far it went: ask another member");
        }
        return switch (command) {
            case ClusterCommand.Join ignored ->
                ClusterCommandOutcome.refused(self + " is in a cluster already, with ring "
                        + transition.settled().version());
            case ClusterCommand.SetVersion ignored -> throw new IllegalArgumentException("no change of the ring");
            case ClusterCommand.Stage stage -> stage(stage);
            // The control plane has held this command back until the survey had ended.
            case ClusterCommand.Survey ignored -> ClusterCommandOutcome.DONE;
            case ClusterCommand.Plan ignored -> plan();
            case ClusterCommand.Commit commit -> commit(commit, propose);
            case ClusterCommand.Follow follow -> follow(follow, propose);
            case ClusterCommand.Withdraw withdraw -> withdraw(withdraw, propose);
            case ClusterCommand.Cancel ignored -> cancel(propose);
        };
    }

    /**
     * Whether this node has lost its disk during a transition, and another member knows better how far that is. This
     * node only assumes a lock, so it would refuse to cancel or alter a change that no member may have locked. If all
     * others are down, it takes commands after all, or the operator could not exclude them. So it does if it was the
     * only member, because the others then refer the operator to it.
     */
    private boolean shouldAskAnotherMember() {
        Proposal mine = transition.proposal();
        return mine != null
                && transition.isLockAssumed()
                && !isLockSeen(mine)
                && isAnotherUp()
                && transition.settled().members().size() > 1
                && transition.topology().serves(self);
    }

    private ClusterCommandOutcome stage(ClusterCommand.Stage stage) {
        StagedChange change = stage.on(transition.settled().version());
        List<StagedChange> others = new ArrayList<>(staged.wanted());
        others.removeIf(other -> other.node().equals(stage.node()));
        Optional<Rejection> rejection = validator().rejection(change, others);
        if (rejection.isPresent()) {
            return ClusterCommandOutcome.refused(rejection.get().reason());
        }
        staged.stage(change);
        return ClusterCommandOutcome.DONE;
    }

    private ClusterCommandOutcome plan() {
        Proposal locked = lockedProposal();
        return locked == null ? planner().plan(staged.wanted()) : planExclusions(locked);
    }

    /**
     * The claim that a plan or its commit would compute, so that another thread can do that in advance; null if none is
     * needed.
     */
    public @Nullable ClaimRequest claimRequest(ClusterCommand command) {
        List<StagedChange> changes =
                command instanceof ClusterCommand.Follow follow ? follow.changes() : staged.wanted();
        boolean none = transition.settled().version() == 0 || lockedProposal() != null;
        return none ? null : planner().claimRequest(changes);
    }

    private @Nullable Proposal lockedProposal() {
        Proposal mine = transition.proposal();
        return mine != null && !mine.isWithdrawal() && isLockedByAny(mine) ? mine : null;
    }

    /**
     * Once a member has LOCKED a proposal, only one change is possible: members that are permanently gone can be
     * excluded, so that the others no longer wait for them.
     */
    private ClusterCommandOutcome planExclusions(Proposal mine) {
        SortedSet<NodeId> dead = new TreeSet<>();
        for (StagedChange change : staged.wanted()) {
            boolean gone = change.kind() == StagedChange.Kind.REMOVE;
            if (gone && transition.topology().requiredMembers().contains(change.node())) {
                dead.add(change.node());
            }
        }
        if (dead.isEmpty()) {
            String wayOut = transition.topology().requiredMembers().stream()
                    .filter(this::isDown)
                    .findFirst()
                    .map(node -> RemovalAdvice.after(node, transition.topology(), this::isDown))
                    .orElse("");
            return ClusterCommandOutcome.refused("the change to ring " + (mine.base() + 1)
                    + " is about to complete and can't be cancelled any more: wait for it (`gramme cluster"
                    + " status`), then plan again" + wayOut);
        }
        return planner().planExclusions(mine, dead, staged.wanted());
    }

    /** Whether there is another member that can tell how far the change is. */
    private boolean isAnotherUp() {
        return transition.topology().requiredMembers().stream().anyMatch(node -> !node.equals(self) && !isDown(node));
    }

    private boolean isDown(NodeId node) {
        return liveness.getOrDefault(node, Liveness.UP).state() == Liveness.State.DOWN;
    }

    private boolean isLockedByAny(Proposal mine) {
        return transition.isLockAssumed() || isLockSeen(mine);
    }

    private boolean isLockSeen(Proposal mine) {
        Phase own = transition.phase();
        if (own != null && own.isAtLeast(Phase.LOCKED)) {
            return true;
        }
        return transition.topology().requiredMembers().stream().anyMatch(node -> {
            MemberDescriptor descriptor = descriptors.get(node);
            Phase phase = descriptor == null ? null : descriptor.progress().phase();
            return descriptor != null
                    && phase != null
                    && phase.isAtLeast(Phase.LOCKED)
                    && mine.id().equals(descriptor.progress().proposal());
        });
    }

    private ClusterCommandOutcome commit(ClusterCommand.Commit commit, Consumer<Proposal> propose) {
        if (!transition.topology().serves(self)) {
            return ClusterCommandOutcome.refused(self + " is not in the ring: commit at one of its members");
        }
        ClusterCommandOutcome answer = plan();
        RingPlan plan = answer.plan();
        if (plan == null) {
            return answer;
        }
        if (!plan.id().equals(commit.plan())) {
            return ClusterCommandOutcome.refused(
                    "stale plan: " + commit.plan() + " does not match the present staged changes, " + plan.id()
                            + " does; look at it with `gramme cluster plan`");
        }
        Proposal mine = transition.proposal();
        Ring target = mine == null ? null : mine.target();
        // The plan has the same ring as the change in progress, so it can only add exclusions. A locked proposal is
        // amended with them; any other is replaced by a new proposal below.
        if (mine != null && target != null && plan.after().equals(target)) {
            if (mine.excluded().containsAll(plan.excluded())) {
                return ClusterCommandOutcome.refused("this change is already in progress: see `gramme cluster status`");
            }
            if (isLockedByAny(mine)) {
                propose.accept(mine.without(plan.excluded()));
                return answer;
            }
        }
        return outbid(plan.after(), plan.excluded(), answer, propose);
    }

    /** Plans and commits in one step, without an operator, the changes that this node has decided on. */
    private ClusterCommandOutcome follow(ClusterCommand.Follow follow, Consumer<Proposal> propose) {
        if (transition.settled().version() != follow.base()
                || transition.topology().target() != null) {
            return ClusterCommandOutcome.refused("another change of the ring came first");
        }
        for (StagedChange change : follow.changes()) {
            // Several nodes may be due to join, and one can't yet. The planner would leave it out, so data would move
            // now and again later. Refuse the whole change instead, and likewise for an eviction that is not possible.
            Optional<Rejection> rejection =
                    change.kind() == StagedChange.Kind.JOIN || change.kind() == StagedChange.Kind.EVICT
                            ? validator().rejection(change, List.of())
                            : Optional.empty();
            if (rejection.isPresent()) {
                return ClusterCommandOutcome.refused(rejection.get().reason());
            }
        }
        ClusterCommandOutcome answer = planner().plan(follow.changes());
        RingPlan plan = answer.plan();
        if (plan == null) {
            return answer;
        }
        // No operator checks whether the data fits, so the estimate from average sizes is not good enough.
        for (NodeId node : plan.after().memberIds()) {
            if (descriptors.containsKey(node) && !storage.reports().containsKey(node)) {
                return ClusterCommandOutcome.refused(node + " has not reported the sizes of its partitions");
            }
        }
        List<String> shortages = PlanSpace.shortages(plan, node -> freeBytes(node, follow), storage.extraBytes());
        if (!shortages.isEmpty()) {
            boolean isResize =
                    Objects.equals(plan.before().eviction(), plan.after().eviction());
            return ClusterCommandOutcome.refused(shortages.getFirst() + ". Enlarge its disk"
                    + (isResize ? ", or go back to the previous size" : ""));
        }
        Ring after = plan.after();
        // The plan begins an eviction that no operator has reviewed. Only an operator may accept that partitions depend
        // more on one zone, so refuse that. Otherwise record in the ring that the eviction is automatic.
        if (plan.before().eviction() == null && after.eviction() instanceof Eviction eviction) {
            Optional<Rejection> rejection = EvictionLimits.rejectionOfSpread(plan.before(), after);
            if (rejection.isPresent()) {
                return ClusterCommandOutcome.refused(rejection.get().reason());
            }
            after = after.withEviction(eviction.automatic());
        }
        return outbid(after, plan.excluded(), answer, propose);
    }

    /** A node may refuse writes although its file system reports free space, for example because of a quota. */
    private long freeBytes(NodeId node, ClusterCommand.Follow follow) {
        return descriptors.get(node) instanceof MemberDescriptor descriptor && !descriptor.writable()
                ? 0
                : Math.min(
                        follow.freeBytes().getOrDefault(node, 0L),
                        storage.reports()
                                .getOrDefault(node, StorageReport.UNKNOWN)
                                .freeBytes());
    }

    private ClusterCommandOutcome withdraw(ClusterCommand.Withdraw withdraw, Consumer<Proposal> propose) {
        Proposal mine = transition.proposal();
        if (mine == null || !mine.id().equals(withdraw.proposal())) {
            return ClusterCommandOutcome.refused("another change of the ring came first");
        }
        Predicate<StagedChange> isVoid = change -> withdraw.unstaged().contains(change.node())
                && (change.kind() == StagedChange.Kind.JOIN || change.kind() == StagedChange.Kind.EVICT);
        return withdraw(mine, () -> staged.cancel(isVoid), propose);
    }

    private ClusterCommandOutcome withdraw(Proposal mine, Runnable unstage, Consumer<Proposal> propose) {
        if (!transition.topology().serves(self)) {
            return ClusterCommandOutcome.refused(self + " is not in the ring: cancel at one of its members");
        }
        if (isLockedByAny(mine)) {
            return ClusterCommandOutcome.refused("the change to ring " + (mine.base() + 1)
                    + " is about to complete and can't be cancelled any more: once it has, plan the opposite change");
        }
        return outbid(
                /* target= */ null, new TreeSet<>(), ClusterCommandOutcome.DONE, withdrawal -> {
                    unstage.run();
                    propose.accept(withdrawal);
                });
    }

    /** Outbids all known proposals and returns {@code answer}, unless the {@link ProposalRules} refuse that. */
    private ClusterCommandOutcome outbid(
            @Nullable Ring target,
            SortedSet<NodeId> excluded,
            ClusterCommandOutcome answer,
            Consumer<Proposal> propose) {
        Optional<Rejection> rejection = new ProposalRules(
                        self, transition.topology(), transition.proposal(), descriptors, this::isDown)
                .rejection(excluded);
        if (rejection.isPresent()) {
            return ClusterCommandOutcome.refused(rejection.get().reason());
        }
        propose.accept(new Proposal(nextNumber(), self, transition.settled().version(), target, excluded));
        return answer;
    }

    private ClusterCommandOutcome cancel(Consumer<Proposal> propose) {
        Proposal mine = transition.proposal();
        if (mine != null && !mine.isWithdrawal()) {
            return withdraw(mine, staged::cancel, propose);
        }
        return staged.cancel()
                ? ClusterCommandOutcome.DONE
                : ClusterCommandOutcome.refused(
                        "nothing is staged and no change is in progress: there is nothing to cancel");
    }

    /** A number above those of all proposals known here, so that the new one supersedes them. */
    private long nextNumber() {
        Proposal mine = transition.proposal();
        return 1 + Math.max(mine == null ? 0 : mine.number(), rival == null ? 0 : rival.number());
    }

    private ChangeValidator validator() {
        return new ChangeValidator(transition.topology(), descriptors, liveness, buckets, hasSites);
    }

    private RingPlanner planner() {
        return new RingPlanner(transition.settled(), descriptors, validator(), claimCache, storage, hasSites);
    }
}
