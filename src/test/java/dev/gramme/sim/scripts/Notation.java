package dev.gramme.sim.scripts;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes messages, writes and answers in the words of the scripts. Ballots and fences are timestamps, so they are
 * numbered in the order in which they first appear.
 */
final class Notation {
    private final List<NodeId> preferenceList;
    private final List<PurgeFence> fences = new ArrayList<>(List.of(PurgeFence.NONE));
    private final Map<Ballot, String> ballots = new HashMap<>();

    Notation(List<NodeId> preferenceList) {
        this.preferenceList = preferenceList;
    }

    String name(NodeId node) {
        return String.valueOf((char) ('A' + preferenceList.indexOf(node)));
    }

    NodeId node(String name) {
        return preferenceList.stream()
                .filter(node -> name(node).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no node " + name));
    }

    /** Returns null for a message that scripts do not show. */
    @Nullable
    String message(Message message) {
        return switch (message) {
            case Message.CoordinatePut put ->
                "coordinate "
                        + (put.command() instanceof PutCommand command
                                ? content(CommandCodec.contentOf(command.action()))
                                : "read");
            case Message.CoordinatePutReply reply -> outcome(reply.outcome());
            case Message.ReplicaPut put ->
                "put " + state(put.state()) + (put.hintFor() == null ? "" : " as a hint for " + name(put.hintFor()));
            case Message.ReplicaPutReply reply -> words(reply.status());
            case Message.ReplicaGet get -> "get";
            case Message.ReplicaGetReply reply ->
                unlessRefused(reply.status(), reply.unchanged() ? "same as yours" : "have " + state(reply.state()));
            case Message.Outdated refusal -> "refused: older than the purge at " + fence(refusal.purgedFence());
            case VoteRequest.Look look -> "look";
            case VoteRequest.Prepare prepare -> "prepare " + ballot(prepare.ballot());
            case VoteRequest.Accept accept -> "accept " + state(accept.state());
            case VoteRequest.AcceptDelta accept ->
                "accept a delta at " + ballot(accept.delta().accepted());
            case Vote vote -> unlessRefused(vote.status(), vote(vote));
            // Without keys, a node that has just started asks for the fences of each partition.
            case PurgeRequest.Ask ask -> ask.keys().isEmpty() ? null : "confirm " + keys(ask.keys());
            case PurgeReply.Keys reply -> unlessRefused(reply.status(), "confirmed " + keys(reply.keys()));
            case PurgeRequest.Raise raise -> "promise " + fence(raise.fence());
            case PurgeRequest.Commit commit -> "purge " + keys(commit.keys()) + " at " + fence(commit.fence());
            case PurgeReply.Done done -> unlessRefused(done.status(), done.committed() ? "purged" : "promised");
            default -> null;
        };
    }

    private String vote(Vote vote) {
        if (!vote.isGranted()) {
            return "no, outbid by " + ballot(vote.ballot());
        }
        return vote.state().isEmpty() ? "yes" : "yes, and I have " + state(vote.state());
    }

    /** Returns null for a mutation that scripts do not show. */
    @Nullable
    String mutation(NodeId node, Mutation mutation) {
        return switch (mutation) {
            case Mutation.SetState set -> {
                // A proposer votes before it asks the others, so it is the first to store its ballot.
                Ballot promised = Register.of(set.state()).promised();
                if (!promised.equals(Ballot.NONE)) {
                    ballots.putIfAbsent(firstStep(promised), (ballots.size() + 1) + name(node));
                }
                yield "stores " + state(set.state());
            }
            case Mutation.SetHint set -> "stores " + hint(set.owner(), set.state());
            case Mutation.DropHint drop -> "drops the hint for " + name(drop.owner());
            case Mutation.PromiseFence promise -> "stores its promise of " + fence(promise.fence());
            case Mutation.Purge purge -> "forgets " + keys(purge.keys()) + " at " + fence(purge.purgedFence());
            default -> null;
        };
    }

    String outcome(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written written -> "written to " + written.acks() + " nodes";
            case PutOutcome.Failed failed -> words(failed.failure());
            case PutOutcome.Indeterminate unknown -> "indeterminate";
        };
    }

    String outcome(GetOutcome outcome) {
        return switch (outcome) {
            case GetOutcome.Read read -> read.visible().values().isEmpty() ? "not found" : siblings(read.visible());
            case GetOutcome.Failed failed -> words(failed.failure());
        };
    }

    String hint(NodeId owner, VersionSet state) {
        return "a hint for " + name(owner) + " with " + state(state);
    }

    String state(VersionSet state) {
        Register register = Register.of(state);
        return siblings(state)
                + (register.accepted().equals(Ballot.NONE) ? "" : " at " + ballot(register.accepted()))
                + (register.promised().isAbove(register.accepted()) ? ", promised " + ballot(register.promised()) : "");
    }

    static String siblings(VersionSet state) {
        return state.siblings().stream().allMatch(version -> version.dot().equals(Register.NEVER_WRITTEN))
                ? "no value"
                : state.siblings().stream()
                        .map(version -> content(version.content()))
                        .sorted()
                        .collect(Collectors.joining(" and "));
    }

    private static String content(Content content) {
        return content.tombstone() ? "a tombstone" : '"' + content.value().text() + '"';
    }

    /** Returns, for example, 2B for the second ballot, which B chose, and 2B.1 for its first proposal. */
    private String ballot(Ballot ballot) {
        return ballots.getOrDefault(firstStep(ballot), "?") + (ballot.step() == 0 ? "" : "." + ballot.step());
    }

    private static Ballot firstStep(Ballot ballot) {
        return new Ballot(ballot.time(), ballot.actor(), 0);
    }

    private String fence(PurgeFence fence) {
        if (!fences.contains(fence)) {
            fences.add(fence);
        }
        return "fence " + fences.indexOf(fence);
    }

    private static String keys(List<?> keys) {
        return keys.size() + (keys.size() == 1 ? " key" : " keys");
    }

    private static String unlessRefused(ReplicaStatus status, String answer) {
        return status == ReplicaStatus.OK ? answer : words(status);
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
