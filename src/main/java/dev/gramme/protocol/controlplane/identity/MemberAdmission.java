package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.controlplane.RingAgreement;
import dev.gramme.protocol.controlplane.identity.AdmissionRules.Witness;
import dev.gramme.protocol.controlplane.identity.Callers.Caller;
import dev.gramme.protocol.membership.SenderKind;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.IdentityReport.Fact;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handshake by which two nodes accept each other's {@link IdentityReport} before either merges a sync.
 *
 * <p>A node's first message has none, because it knows nothing of the receiver yet. The receiver answers with its
 * own, the node judges it and sends its own with the decision, and then both can decide. Every later sync is judged
 * again. A node without a ring needs no handshake.
 */
public final class MemberAdmission {

    /** The reaction to a sync. */
    public enum Step {
        MERGE,
        /** Merge nothing, and send this node's identity report. */
        ANSWER,
        /** The same, but ask for no reply: both sides have judged, and one objects. */
        ANSWER_LAST,
        /** Forget this node's ring, and then {@link #ANSWER} as a node without one. */
        YIELD,
        IGNORE
    }

    private final NodeId self;
    private final RingAgreement ring;
    private final Swim swim;
    private final BooleanSupplier isJoining;
    private final ClusterIdAgreement clusterId;
    private final LongSupplier storedBytes;
    private final Callers callers = new Callers();

    /** @param isJoining whether an operator has told this node to give up its ring for another cluster's */
    public MemberAdmission(
            RingAgreement ring,
            Swim swim,
            BooleanSupplier isJoining,
            ClusterIdAgreement clusterId,
            LongSupplier storedBytes) {
        this.self = swim.localDescriptor().id();
        this.ring = ring;
        this.swim = swim;
        this.isJoining = isJoining;
        this.clusterId = clusterId;
        this.storedBytes = storedBytes;
    }

    public void tick(long nowNanos) {
        callers.expire(nowNanos);
    }

    public Step judge(MemberDescriptor sender, Message.Sync sync, long nowNanos) {
        IdentityReport theirs = sync.identityReport();
        callers.forgetPredecessorOf(sender);
        boolean hasRing = (theirs == null ? sender.progress().settled() : theirs.ringVersion()) > 0;
        if (!hasRing && rejectedPeers().isShutOut()) {
            // The sender has no ring, and this node seems to be the one on a foreign volume. An empty node adopts the
            // first ring that it gets, so an answer would draw it into the wrong cluster.
            return Step.IGNORE;
        }
        // This is the first message of a handshake. None is needed with a sender that has no ring, or with a process
        // that is a member here already.
        if (theirs == null) {
            boolean isAdmitted = swim.senderKind(sender.id(), sender.bootId()) == SenderKind.MEMBER;
            return !hasRing || (isAdmitted && !isRejected(sender.bootId())) ? Step.MERGE : Step.ANSWER;
        }
        if (!isJoining.getAsBoolean() && ring.isFirstRingUnchanged() && rules().yieldsTo(sender, theirs)) {
            callers.heard(sender, theirs, Optional.empty(), nowNanos);
            return Step.YIELD;
        }
        boolean hasJudged = theirs.judgedBootId() == swim.localDescriptor().bootId();
        Optional<Rejection> ours = rejectionOf(sender, theirs);
        boolean isDecided = hasJudged || !hasRing;
        Optional<Rejection> rejection = ours.isEmpty() && hasJudged ? Rejection.fromText(theirs.rejection()) : ours;
        if (!isDecided && rejection.isEmpty() && callers.of(sender.bootId()) instanceof Caller before) {
            // The sender has not judged this process: its message was meant for the previous one. It does not show that
            // the sender has dropped its rejection, so keep the one that is known.
            rejection = before.rejection();
        }
        callers.heard(sender, theirs, rejection, nowNanos);
        if (rejection.isEmpty() && isDecided) {
            return Step.MERGE;
        }
        if (!hasJudged) {
            return Step.ANSWER;
        }
        // Both sides have judged, and one objects. Tell the sender, unless this was its own last answer: the two
        // would otherwise reply to each other for ever.
        return sync.answersToFollow() == 0 ? Step.IGNORE : Step.ANSWER_LAST;
    }

    private AdmissionRules rules() {
        return new AdmissionRules(self, ring.newestTopology(), ring.identity(), storedBytes.getAsLong() == 0);
    }

    private Optional<Rejection> rejectionOf(MemberDescriptor sender, IdentityReport theirs) {
        AdmissionRules rules = rules();
        // An operator has told this node to give up its own cluster, so a sender from another one is what it wants.
        return isJoining.getAsBoolean()
                ? Optional.empty()
                : rules.rejection(sender, theirs, () -> {
                    // The sender may have a ring that was made while this node was away. Nodes that are not admitted
                    // yet count as witnesses too, unless their directories are foreign: a node that has just started
                    // has admitted nobody, and could otherwise never collect any.
                    List<Witness> witnesses = new ArrayList<>(List.of(witness(sender, theirs)));
                    admitted()
                            .forEach(descriptor -> witnesses.add(new Witness(
                                    descriptor.id(), descriptor.progress().settled(), /* isBacked= */ false)));
                    callers.all()
                            .filter(caller -> rules.rejectionOfIdentity(caller.descriptor(), caller.identityReport())
                                    .isEmpty())
                            .forEach(caller -> witnesses.add(witness(caller.descriptor(), caller.identityReport())));
                    return witnesses;
                });
    }

    private static Witness witness(MemberDescriptor node, IdentityReport identityReport) {
        return new Witness(node.id(), identityReport.ringVersion(), identityReport.has(Fact.BACKED));
    }

    /** Returns what to show to the process that has called from this address; null if none has. */
    public @Nullable IdentityReport identityReportFor(String address) {
        return callers.all()
                .map(Caller::descriptor)
                .filter(descriptor -> descriptor.bridge().equals(address))
                .findFirst()
                .map(this::identityReportFor)
                .orElse(null);
    }

    /** Returns what to show to this process; null if it is unknown. */
    public @Nullable IdentityReport identityReportFor(@Nullable MemberDescriptor to) {
        if (to == null) {
            return null;
        }
        Ring settled = ring.newestTopology().settled();
        // A node that is about to give up its ring reports none, or the cluster that it joins would refuse it as
        // foreign.
        IdentityReport own = isJoining.getAsBoolean()
                ? new IdentityReport(
                        /* clusterId= */ 0,
                        ClusterVersion.V0_9,
                        /* ringVersion= */ 0,
                        /* ringHash= */ 0,
                        EnumSet.noneOf(Fact.class),
                        /* judgedBootId= */ 0,
                        /* rejection= */ "")
                : new IdentityReport(
                        clusterId.announced(),
                        // A founder with an empty disk has the newest version, and must still be understood by 0.9.
                        to.runsPreviousRelease() && clusterId.mayHaveReplaced(to)
                                ? ClusterVersion.V0_9
                                : ring.identity().version(),
                        settled.version(),
                        settled.hash(),
                        facts(settled, to.id()),
                        /* judgedBootId= */ 0,
                        /* rejection= */ "");
        Caller caller = callers.of(to.bootId());
        if (caller != null) {
            return own.judging(
                    to.bootId(),
                    caller.rejection().isEmpty() ? "" : Rejection.toText(rejectionOf(to, caller.identityReport())));
        }
        return swim.senderKind(to.id(), to.bootId()) == SenderKind.MEMBER ? own.judging(to.bootId(), "") : own;
    }

    private Set<Fact> facts(Ring settled, NodeId to) {
        Set<Fact> facts = EnumSet.allOf(Fact.class);
        facts.removeIf(fact -> !holds(fact, settled, to));
        return facts;
    }

    private boolean holds(Fact fact, Ring settled, NodeId to) {
        return switch (fact) {
            case PREDATES_IDS -> ring.identity().predatesIds();
            case MEMBER -> settled.memberIds().contains(self);
            case LONE_FOUNDER ->
                settled.isOfLoneFounder() && settled.memberIds().contains(self);
            case BACKED -> hasMajority(settled) || hasHeardFromAll(settled);
            case LISTS_RECEIVER -> settled.lists(to);
            case KNEW_RECEIVER -> swim.descriptors().containsKey(to);
        };
    }

    private Stream<MemberDescriptor> admitted() {
        return swim.descriptors().values().stream().filter(descriptor -> !isRejected(descriptor.bootId()));
    }

    private boolean hasMajority(Ring settled) {
        return 2
                        * admitted()
                                .map(MemberDescriptor::id)
                                .filter(settled.memberIds()::contains)
                                .count()
                > settled.members().size();
    }

    private boolean hasHeardFromAll(Ring settled) {
        SortedSet<NodeId> heard = new TreeSet<>(swim.descriptors().keySet());
        callers.all().forEach(caller -> heard.add(caller.descriptor().id()));
        return heard.containsAll(settled.memberIds());
    }

    /** Whether nothing but the handshake may be taken from this process, even if gossip has introduced it. */
    public boolean isRejected(long bootId) {
        return callers.of(bootId) instanceof Caller caller && caller.isRejected();
    }

    public RejectedPeers rejectedPeers() {
        SortedMap<NodeId, String> reasons = new TreeMap<>();
        callers.all()
                .filter(Caller::isRejected)
                .forEach(caller -> reasons.put(
                        caller.descriptor().id(),
                        caller.rejection().orElseThrow().reason()));
        Ring settled = ring.newestTopology().settled();
        boolean isInMinority =
                reasons.keySet().stream().anyMatch(settled.memberIds()::contains) && !hasMajority(settled);
        return new RejectedPeers(reasons, isInMinority || hasFoundedAgain(settled));
    }

    /** Whether this node is alone, although a running member of another cluster has worked with it before. */
    private boolean hasFoundedAgain(Ring settled) {
        return holds(Fact.LONE_FOUNDER, settled, self)
                && callers.all()
                        .filter(Caller::isRejected)
                        .map(Caller::identityReport)
                        .anyMatch(theirs -> theirs.has(Fact.LISTS_RECEIVER) && theirs.has(Fact.KNEW_RECEIVER));
    }
}
