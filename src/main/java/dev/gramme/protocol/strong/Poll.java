package dev.gramme.protocol.strong;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Invariants;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One request of a proposer to the owners of a strong key, and their votes on it. */
final class Poll {
    private final Majority majority;
    private final VoteRequest request;
    private final Ballot ballot;
    private final NodeId self;
    private final List<NodeId> granted = new ArrayList<>(3);
    /** The owners that will not grant the request, each with the reason. */
    private final SortedMap<NodeId, String> refusing = new TreeMap<>();

    private VersionSet latest;
    private Ballot outbidBy = Ballot.NONE;
    private boolean isOnlyFull = true;

    /** @param own the proposer's state after its own vote */
    Poll(Majority majority, VoteRequest request, Ballot ballot, NodeId self, VersionSet own) {
        this.majority = majority;
        this.request = request;
        this.ballot = ballot;
        this.self = self;
        this.latest = own;
    }

    Majority majority() {
        return majority;
    }

    Ballot ballot() {
        return ballot;
    }

    /** Sends the request to the other owners that have not voted. A repeated request gets the same vote. */
    void send(long deadlineNanos, EventContext event) {
        passOverDownOwners(event.cluster().view());
        for (NodeId owner : majority.owners()) {
            if (!owner.equals(self) && !granted.contains(owner) && !refusing.containsKey(owner)) {
                event.out().send(owner, request, deadlineNanos);
            }
        }
    }

    void passOverDownOwners(ClusterView view) {
        for (NodeId owner : majority.owners()) {
            if (!owner.equals(self) && !view.mayAnswer(owner)) {
                unreachable(owner);
            }
        }
    }

    void unreachable(NodeId owner) {
        if (!granted.contains(owner)) {
            refusing.putIfAbsent(owner, "can't be reached");
            isOnlyFull = false;
        }
    }

    /** Takes a vote. It may be a late one on an earlier request of the same round. */
    void add(NodeId owner, Vote vote) {
        if (granted.contains(owner) || (vote.isGranted() && !vote.ballot().equals(ballot))) {
            return;
        }
        if (vote.isOutbid()) {
            if (vote.ballot().isAbove(ballot)) {
                outbidBy = outbidBy.max(vote.ballot());
            }
        } else if (majority.counts(owner, vote)) {
            granted.add(owner);
            refusing.remove(owner);
            latest = latest.merge(vote.state());
        } else {
            refusing.put(owner, Majority.troubleOf(vote.status()));
            isOnlyFull &= vote.status() == ReplicaStatus.STORAGE_FULL;
        }
    }

    /** The proposer's own vote is always needed: see "Lost disks" in the package {@code strong}. */
    boolean isWon() {
        return granted.contains(self) && majority.isReachedBy(granted::contains);
    }

    /** Whether too few owners are left that can vote. */
    boolean isLost() {
        return refusing.containsKey(self) || !majority.isReachedBy(owner -> !refusing.containsKey(owner));
    }

    /** The highest ballot that an owner has preferred; {@link Ballot#NONE} if none has. */
    Ballot outbidBy() {
        return outbidBy;
    }

    /** Checks that the outcomes of a proposal may be told to clients. */
    void checkDecided() {
        Invariants.check(request instanceof VoteRequest.Accept, "a strong write ends with an Accept");
        Invariants.check(granted.size() >= majority.size(), "a majority accepts a strong write");
    }

    /** The state with the highest accepted ballot among the votes. */
    VersionSet latest() {
        return latest;
    }

    PutOutcome.Failed whyLost() {
        return new PutOutcome.Failed(
                isOnlyFull ? Failure.STORAGE_FULL : Failure.UNAVAILABLE, majority.lacking(refusing::get));
    }
}
