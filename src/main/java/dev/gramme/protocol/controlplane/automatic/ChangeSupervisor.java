package dev.gramme.protocol.controlplane.automatic;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.KnownStorage;
import dev.gramme.protocol.controlplane.automatic.ChangeProgress.Shortage;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.Message.StorageReport;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Surveys the nodes' storage before a plan is made, and supervises the automatic change that this node has proposed.
 * The control plane calls {@link #advance} after each event.
 */
public final class ChangeSupervisor {
    /** The nodes measure their storage once a second, so it is no use asking more often. */
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    /** A node renews its report once a second, with a reading of the free space that may be another second old. */
    private static final long READING_AGE_NANOS = 2 * INTERVAL_NANOS;

    /** After this time, a survey ends without the reports that are missing. */
    private static final long SURVEY_NANOS = 2_000_000_000L;

    private static final long MAX_REPORT_AGE_NANOS = 10_000_000_000L;

    private enum State {
        /** No change of this node is in progress, or it may be locked now. */
        IDLE,
        COPYING,
        /** All data has arrived, and the change waits for reports that show it. */
        COPIED
    }

    private record Waiting(ControlEvent.Administer command, long sinceNanos) {}

    private final NodeId self;
    private final RingAgreement ring;
    private final StorageSurvey survey;
    private final List<Waiting> waiting = new ArrayList<>();
    private @Nullable LastAttempt attempt;
    private State state = State.IDLE;
    private long copiedNanos;
    private long nextPollNanos = Long.MIN_VALUE;

    /** Set from the decision to withdraw the attempt until the next attempt. */
    private ClusterCommand.@Nullable Withdraw withdrawal;

    public ChangeSupervisor(NodeId self, RingAgreement ring) {
        this.self = self;
        this.ring = ring;
        this.survey = new StorageSurvey(self);
    }

    /** Takes up an attempt, which may be one of an earlier boot. */
    public void supervise(LastAttempt next) {
        attempt = next;
        withdrawal = null;
        state = State.COPYING;
        ring.markAutomatic(next.base(), next.proposal());
    }

    /** Must be called when this node has proposed an automatic change. */
    public void proposed(List<ControlEffect> effects) {
        if (ring.newestTopology().proposal() instanceof Proposal proposal) {
            LastAttempt next = new LastAttempt(proposal.base(), proposal.id(), extraBytes());
            supervise(next);
            effects.add(new ControlEffect.SaveAttempt(next));
        }
    }

    /** The room that receivers lacked in earlier attempts. It lapses with the ring, because other data moves then. */
    private SortedMap<NodeId, Long> extraBytes() {
        return attempt != null && attempt.base() == ring.topology().settled().version()
                ? attempt.extraBytes()
                : new TreeMap<>();
    }

    /** Returns what the recent reports say. */
    public KnownStorage storage(long nowNanos) {
        return storageSince(nowNanos - MAX_REPORT_AGE_NANOS);
    }

    private KnownStorage storageSince(long nanos) {
        return new KnownStorage(survey.since(nanos), extraBytes());
    }

    /**
     * Notes this node's own report. If it is rebuilding a partition of the member that is being evicted, the eviction
     * waits for that rebuild. It then sends its report to all others, so that each of them can tell operators why.
     */
    public void observed(StorageReport own, KnownCluster cluster, long nowNanos, List<ControlEffect> effects) {
        survey.observed(own);
        if (own.incomplete().stream().anyMatch(cluster.topology()::evictsOwnerOf)) {
            survey.ask(cluster, nowNanos, effects);
        }
    }

    public void received(NodeId from, Message.StoragePoll poll, long nowNanos, List<ControlEffect> effects) {
        survey.received(from, poll, nowNanos, effects);
    }

    /** Begins a survey, after which {@link #surveyed} returns the command. */
    public void surveyFor(
            ControlEvent.Administer command, KnownCluster cluster, long nowNanos, List<ControlEffect> effects) {
        waiting.add(new Waiting(command, nowNanos));
        survey.ask(cluster, nowNanos, effects);
    }

    /** Returns the commands whose survey has ended since the last call. */
    public List<ControlEvent.Administer> surveyed(Supplier<KnownCluster> known, long nowNanos) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        KnownCluster cluster = known.get();
        List<Waiting> ended = waiting.stream()
                .filter(each -> nowNanos - each.sinceNanos >= SURVEY_NANOS
                        || cluster.descriptors().keySet().stream()
                                .noneMatch(
                                        node -> cluster.isUp(node) && survey.isSilent(node, each.sinceNanos, cluster)))
                .toList();
        waiting.removeAll(ended);
        return ended.stream().map(Waiting::command).toList();
    }

    /** Withdraws this node's change if it can't finish, and lets it be locked once it is certain to fit. */
    public void advance(Supplier<KnownCluster> known, long nowNanos, List<ControlEffect> effects) {
        LastAttempt mine = attempt;
        if (mine == null || state == State.IDLE) {
            return;
        }
        if (!isInProgress(mine, ring.newestTopology())) {
            // The change has ended, or a crash has lost its proposal. An operator's commit could then get the same id,
            // and must not be held back.
            state = State.IDLE;
            ring.allowLock();
            return;
        }
        // The proposal is not on this node's disk yet, so no member has heard of it, and nothing is being copied.
        if (!isInProgress(mine, ring.topology())) {
            return;
        }
        KnownCluster cluster = known.get();
        // This node had allowed the lock before its disk was rolled back. It is too late to withdraw the change.
        if (cluster.progress().stream().anyMatch(each -> hasLocked(each, mine))) {
            state = State.IDLE;
            ring.allowLock();
            return;
        }
        boolean isDue = nowNanos >= nextPollNanos;
        if (isDue) {
            nextPollNanos = nowNanos + INTERVAL_NANOS;
            survey.ask(cluster, nowNanos, effects);
        }
        if (withdrawal == null) {
            check(mine, cluster, nowNanos).ifPresent(shortage -> withdraw(mine, shortage, effects));
        } else if (isDue) {
            // This node has decided to withdraw the change, but it is still in progress: an overloaded node may refuse
            // the command. Send it again.
            effects.add(new ControlEffect.ChangeRing(withdrawal));
        }
    }

    private static boolean isInProgress(LastAttempt attempt, Topology topology) {
        return topology.proposal() instanceof Proposal proposal
                && proposal.base() == attempt.base()
                && proposal.id().equals(attempt.proposal());
    }

    private static boolean hasLocked(TransitionProgress progress, LastAttempt attempt) {
        return progress.settled() == attempt.base()
                && attempt.proposal().equals(progress.proposal())
                && progress.phase() instanceof Phase phase
                && phase.isAtLeast(Phase.LOCKED);
    }

    private Optional<Shortage> check(LastAttempt mine, KnownCluster cluster, long nowNanos) {
        long recentNanos = nowNanos - MAX_REPORT_AGE_NANOS;
        ChangeProgress progress = new ChangeProgress(cluster, mine.proposal(), storageSince(recentNanos));
        if (!progress.isCopied(self)) {
            state = State.COPYING;
            return progress.certainShortage();
        }
        if (state == State.COPYING) {
            state = State.COPIED;
            copiedNanos = nowNanos;
        }
        // All data has arrived, but a report may show the free space from before that. So the change may be locked only
        // once all reports are certain to be newer, or if it fits even with all of the data still to come.
        long finalNanos = copiedNanos + READING_AGE_NANOS;
        boolean isFinal = nowNanos >= finalNanos && haveAllReported(cluster, finalNanos);
        Optional<Shortage> shortage = progress.finalShortage();
        if (shortage.isEmpty() && (isFinal || (haveAllReported(cluster, recentNanos) && progress.certainlyFits()))) {
            state = State.IDLE;
            ring.allowLock();
        }
        return shortage;
    }

    private boolean haveAllReported(KnownCluster cluster, long sinceNanos) {
        return cluster.topology().latest().memberIds().stream()
                .noneMatch(node -> survey.isSilent(node, sinceNanos, cluster));
    }

    private void withdraw(LastAttempt mine, Shortage shortage, List<ControlEffect> effects) {
        attempt = mine.withMore(shortage.receiver(), shortage.extraBytes());
        withdrawal = new ClusterCommand.Withdraw(mine.proposal(), shortage.reason(), List.of());
        effects.add(new ControlEffect.SaveAttempt(attempt));
        effects.add(new ControlEffect.ChangeRing(withdrawal));
    }
}
