package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One purge of up to {@link #KEYS_PER_ROUND} keys of a partition, as its leader sees it: the owners confirm the keys,
 * all nodes promise a new fence, and the owners remove the keys. {@link PurgeParticipant} is the other side, and the
 * package description explains why this is safe.
 *
 * <p>The round is kept in memory only. Each step relies on facts that stay true, so a round may stop anywhere, and each
 * request may be lost, duplicated or repeated.
 */
final class PurgeRound {
    /** The most keys in a round; they fit into one message. */
    static final Knob KEYS_PER_ROUND = new Knob("keys in a round of a purge", 256, 1);

    enum Step {
        /**
         * The owners confirm the keys. All other members must answer too: a round must not continue without a node that
         * is silent.
         */
        CONFIRMING,
        /**
         * The owners promise the new fence. They come first, so that no member that has promised it refuses an owner
         * that has not.
         */
        OWNERS_PROMISING,
        /** The other members promise it. */
        OTHERS_PROMISING,
        /** The owners forget the keys. */
        COMMITTING,
        COMMITTED,
        GIVEN_UP
    }

    interface RequestSender {
        void send(NodeId member, PurgeRequest request);
    }

    final long id;
    final int partition;

    /** Identifies the nodes that take part: see {@link PurgeRoundNodes#hash}. */
    final long participantsHash;

    private final List<NodeId> owners;
    private final SortedSet<NodeId> members;

    /**
     * Each owner's first answer: the keys that it confirms, by their index in {@link #keys}, and its boot id. The
     * request for a promise repeats that id, so an owner that has restarted since can refuse.
     */
    private final SortedMap<NodeId, PurgeReply.Keys> confirmed = new TreeMap<>();

    /** Members that have finished the current step. */
    private final SortedSet<NodeId> finished = new TreeSet<>();

    /** A member that does not purge, which ended the round. */
    private @Nullable NodeId notPurging;

    /** The members that had not answered when the leader abandoned the round. */
    private List<NodeId> silent = List.of();

    /** At first the proposed keys; after {@code CONFIRMING}, only those that all owners have confirmed. */
    private List<KeyDigest> keys;

    private final long latestMillis;
    private final boolean isInternal;
    private final @Nullable PurgeFence previousFence;
    private Step step = Step.CONFIRMING;

    /** The highest fence that any node has named. The new one must exceed it. */
    private PurgeFence highestFence;

    /** The highest fence of an earlier purge at any owner. It lets a member notice that it has missed one. */
    private PurgeFence purgedFence = PurgeFence.NONE;

    /** The fence of this round; NONE until the keys are confirmed. */
    private PurgeFence fence = PurgeFence.NONE;

    /**
     * @param id a number that no other request of this node has
     * @param latestMillis the latest time at which one of the keys' versions was written
     * @param isInternal whether no client wrote any of the keys
     * @param highestFence the highest fence that the leader has heard of
     * @param previousFence of a round that this leader has committed, and that no other round has followed
     */
    PurgeRound(
            long id,
            int partition,
            ClusterView view,
            List<KeyDigest> keys,
            long latestMillis,
            boolean isInternal,
            PurgeFence highestFence,
            @Nullable PurgeFence previousFence) {
        this.id = id;
        this.partition = partition;
        this.participantsHash = PurgeRoundNodes.hash(view);
        this.owners = view.topology().settled().owners(partition);
        this.members = PurgeRoundNodes.of(view);
        this.keys = List.copyOf(keys);
        this.latestMillis = latestMillis;
        this.isInternal = isInternal;
        this.previousFence = previousFence;
        this.highestFence = highestFence;
    }

    Step step() {
        return step;
    }

    boolean isOver() {
        return step == Step.COMMITTED || step == Step.GIVEN_UP;
    }

    int keys() {
        return keys.size();
    }

    PurgeFence fence() {
        return fence;
    }

    PurgeFence highestFence() {
        return highestFence;
    }

    /** Gives the round up because its time is over, or because the ring or its members have changed. */
    void abandon() {
        silent = waitsFor();
        giveUp();
    }

    private void giveUp() {
        step = Step.GIVEN_UP;
    }

    List<NodeId> silent() {
        return silent;
    }

    /** The member that does not purge, if that is why the round was given up. */
    @Nullable
    NodeId notPurging() {
        return notPurging;
    }

    /** The members that have not finished the current step. */
    List<NodeId> waitsFor() {
        boolean includesOthers = step == Step.CONFIRMING || step == Step.OTHERS_PROMISING;
        List<NodeId> waiting = new ArrayList<>(includesOthers ? members : owners);
        waiting.removeAll(finished);
        return waiting;
    }

    /** Sends the request of the current step to every member that has not finished it, repeatedly if necessary. */
    void send(RequestSender sender) {
        for (NodeId member : waitsFor()) {
            sender.send(member, request(member));
        }
    }

    private PurgeRequest request(NodeId member) {
        return switch (step) {
            case CONFIRMING -> new PurgeRequest.Ask(id, partition, participantsHash, keys);
            case OWNERS_PROMISING, OTHERS_PROMISING -> {
                PurgeReply.Keys owner = confirmed.get(member);
                yield new PurgeRequest.Raise(
                        id,
                        partition,
                        participantsHash,
                        fence,
                        purgedFence,
                        // Only owners have confirmed keys, so only they must still be in the same boot.
                        owner == null ? 0 : owner.bootId(),
                        isInternal);
            }
            case COMMITTING, COMMITTED, GIVEN_UP ->
                new PurgeRequest.Commit(id, partition, participantsHash, fence, keys);
        };
    }

    /** Handles a reply. Returns whether the next step has begun. */
    boolean replied(NodeId from, PurgeReply reply) {
        return switch (reply) {
            case PurgeReply.Keys keys -> step == Step.CONFIRMING && confirmed(from, keys);
            case PurgeReply.Done done -> step != Step.CONFIRMING && !isOver() && finished(from, done);
            case PurgeReply.PurgeStatus unrelated -> false;
        };
    }

    private boolean confirmed(NodeId from, PurgeReply.Keys keys) {
        if (keys.status() == ReplicaStatus.NOT_COLLECTING) {
            notPurging = from;
            giveUp();
            return false;
        }
        // A node that is no owner has nothing to confirm. Even its refusal shows that it is up and can answer.
        if (!owners.contains(from)) {
            finished.add(from);
            return chooseFenceIfConfirmed();
        }
        if (keys.status() != ReplicaStatus.OK) {
            giveUp();
            return false;
        }
        finished.add(from);
        confirmed.putIfAbsent(from, keys);
        highestFence = PurgeFence.max(highestFence, keys.fence());
        purgedFence = PurgeFence.max(purgedFence, keys.purgedFence());
        return chooseFenceIfConfirmed();
    }

    private boolean chooseFenceIfConfirmed() {
        if (!waitsFor().isEmpty()) {
            return false;
        }
        Set<Integer> common =
                new LinkedHashSet<>(confirmed.values().iterator().next().keys());
        confirmed.values().forEach(each -> common.retainAll(each.keys()));
        List<KeyDigest> proposed = keys;
        keys = common.stream()
                .filter(place -> place < proposed.size())
                .sorted()
                .map(proposed::get)
                .toList();
        if (keys.isEmpty()) {
            giveUp();
            return false;
        }
        fence = nextFence();
        highestFence = fence;
        step = Step.OWNERS_PROMISING;
        finished.clear();
        return true;
    }

    /**
     * Consecutive rounds of one leader share a second if they can. Otherwise the fences of a busy partition would run
     * ahead of the clock, and with them the ballots of its strong keys, which can't be purged until they are old. The
     * successor is as unique as the previous fence, because only this round may take it.
     */
    private PurgeFence nextFence() {
        return highestFence.equals(previousFence) && latestMillis < highestFence.millis()
                ? PurgeFence.of(highestFence.value() + 1)
                : highestFence.next(latestMillis, uniqueBits());
    }

    /**
     * A fence begins with a time in seconds, and two rounds can choose the same second: two leaders at once, or a
     * leader that restarts and forgets its round. So the rest of the fence comes from the round's id and its leader's
     * name. Two rounds then share a fence once in a hundred million cases.
     */
    private long uniqueBits() {
        return Hashes.mixedFnv(id, owners.getFirst().name());
    }

    private boolean finished(NodeId from, PurgeReply.Done done) {
        if (done.committed() != (step == Step.COMMITTING)) {
            // A late reply to an earlier step.
            return false;
        }
        highestFence = PurgeFence.max(highestFence, done.fence());
        // The member has refused, or already uses a higher fence from another round. This round can't get its promise,
        // so give up. A later round chooses a fence above the one named here.
        if (done.status() != ReplicaStatus.OK || !done.fence().equals(fence)) {
            giveUp();
            return false;
        }
        finished.add(from);
        if (!waitsFor().isEmpty()) {
            return false;
        }
        if (step == Step.COMMITTING) {
            step = Step.COMMITTED;
        } else if (!finished.containsAll(members)) {
            // The owners stay in the finished set, so that only the other members are asked.
            step = Step.OTHERS_PROMISING;
        } else {
            step = Step.COMMITTING;
            finished.clear();
        }
        return step != Step.COMMITTED;
    }
}
