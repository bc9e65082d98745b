package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * This node's side of the purge rounds that any node leads, itself included. A round has three requests:
 *
 * <ol>
 *   <li>{@link PurgeRequest.Ask}: as an owner, it confirms the keys that it holds in the same state and could purge.
 *   <li>{@link PurgeRequest.Raise}: it adopts the new fence, and promises it as soon as it has no older request and no
 *       hint of the partition.
 *   <li>{@link PurgeRequest.Commit}: as an owner, it removes the keys.
 * </ol>
 *
 * <p>Outside rounds, it answers the questions of {@link FenceDiscovery} and {@link PurgeWitnesses}.
 *
 * <p>Promises and purges are answered only when they are durable. The leader repeats its requests, so one that can't be
 * served now may go unanswered. {@code NOT_OWNER} is the general refusal. In a round, a request's {@code ring()} is the
 * hash of the nodes that take part. Not thread-safe.
 */
final class PurgeParticipant {
    /** Sends a reply to another node, or to the round that this node leads. */
    interface ReplySender {
        void send(NodeId to, PurgeReply reply);
    }

    private final NodeId self;
    private final PurgeStore purgeStore;
    private final PartitionFences fences;
    private final PurgeLimits limits;
    private final ReplySender sender;
    private final FenceJournal journal;
    /** By partition, the {@link PurgeRoundNodes#hash} of the nodes that promised before the last purge of this boot. */
    private final Map<Integer, Long> participantHashes = new HashMap<>();

    /**
     * A request for a promise that does not hold yet. A leader repeats it as long as its round lasts, so it is
     * forgotten soon.
     */
    private record Awaited(NodeId from, PurgeRequest.Raise raise, long untilNanos) {}

    /** By partition. */
    private final SortedMap<Integer, Awaited> awaited = new TreeMap<>();

    PurgeParticipant(
            NodeId self,
            PurgeStore purgeStore,
            PartitionFences fences,
            FenceJournal journal,
            PurgeLimits limits,
            ReplySender sender) {
        this.self = self;
        this.purgeStore = purgeStore;
        this.fences = fences;
        this.journal = journal;
        this.limits = limits;
        this.sender = sender;
    }

    void handle(NodeId from, PurgeRequest request, long bootId, EventContext event) {
        switch (request) {
            case PurgeRequest.Ask ask -> {
                ReplicaStatus status = statusFor(from, ask, event.cluster().view());
                if (status == ReplicaStatus.OK) {
                    confirm(from, ask, bootId, event);
                } else {
                    sender.send(from, refusal(ask, status));
                }
            }
            case PurgeRequest.Raise raise -> {
                if (!limits.isOff()) {
                    raise(new Awaited(from, raise, event.nanosIn(2 * PurgeRounds.RETRY_MILLIS)), bootId, event);
                }
            }
            case PurgeRequest.Commit commit -> commit(from, commit, event);
            case PurgeRequest.Inquiry inquiry ->
                sender.send(
                        from,
                        journal.witnesses()
                                .statusFor(inquiry, event.cluster().view().topology()));
        }
    }

    /**
     * Whether this node takes part in the round: a member leads it, and the leader knows every node that may keep
     * hints.
     */
    private boolean takesPart(NodeId from, int partition, long participantsHash, ClusterView view) {
        Ring settled = view.topology().settled();
        return PurgeRoundNodes.canPurge(view)
                && PurgeRoundNodes.hash(view) == participantsHash
                && partition < settled.partitions()
                && PurgeRoundNodes.of(view).contains(self)
                && settled.members().containsKey(from);
    }

    /** Returns OK, or why this node refuses the request. */
    private ReplicaStatus statusFor(NodeId from, PurgeRequest.Ask ask, ClusterView view) {
        int partition = ask.partition();
        Ring settled = view.topology().settled();
        // Without keys, the request only asks for fences, which even a node that does not purge tells.
        boolean asksForFence = ask.keys().isEmpty();
        if (limits.isOff() && !asksForFence) {
            return ReplicaStatus.NOT_COLLECTING;
        }
        // A node that asks for fences during a change of the ring is answered by owners that know of the same change.
        // These owners purge nothing more until it is over.
        boolean mayAsk = asksForFence
                ? view.serves(from) && ask.ring() == view.topology().latest().hash()
                : takesPart(from, partition, ask.ring(), view);
        if (!mayAsk || partition >= settled.partitions() || !settled.owns(self, partition)) {
            return ReplicaStatus.NOT_OWNER;
        }
        // A joining node promises the first fence that it is told. If that stemmed from a restored disk, the two nodes
        // would acknowledge writes together, and later both quarantine them. So check with another owner first.
        boolean mayBeOutdated = fences.awaitsOwners(partition) || fences.hasMissedPurge(partition);
        if (mayBeOutdated && !settled.members().containsKey(from)) {
            return ReplicaStatus.NOT_OWNER;
        }
        // An incomplete replica confirms nothing, so that there is no purge while it is being rebuilt. It still tells
        // its fences, or a ring change would have to wait for the rebuild.
        return purgeStore.isIncomplete(partition) && !asksForFence ? ReplicaStatus.INCOMPLETE : ReplicaStatus.OK;
    }

    /**
     * Answers with the keys that this node could purge. A tombstone that is only in memory does not count: a crash
     * would bring back the deleted value, after the other owners have purged the key.
     */
    private void confirm(NodeId from, PurgeRequest.Ask ask, long bootId, EventContext event) {
        int partition = ask.partition();
        List<Integer> confirmed = new ArrayList<>();
        for (int i = 0; i < Math.min(ask.keys().size(), PurgeRound.KEYS_PER_ROUND.usual()); i++) {
            KeyDigest key = ask.keys().get(i);
            if (key.equals(TombstonePurge.NO_KEY)
                    || (purgeStore.isPurgeable(partition, key, event.now().confirmedMillis(), limits.ageMillis())
                            && purgeStore.isDurable(key.key()))) {
                confirmed.add(i);
            }
        }
        sender.send(from, confirmation(ask, fenceFor(from, partition, event), bootId, List.copyOf(confirmed)));
    }

    /**
     * This disk may have missed a purge that the other owner in reach has promised and not carried out. A joining node
     * therefore gets the highest fence that this one has heard of, as if it had asked that owner.
     */
    private PurgeFence fenceFor(NodeId asker, int partition, EventContext event) {
        boolean isMember = event.cluster().view().topology().settled().members().containsKey(asker);
        return isMember ? fences.fence(partition) : fences.forwardingFence(partition);
    }

    private PurgeReply.Keys confirmation(PurgeRequest.Ask ask, PurgeFence fence, long bootId, List<Integer> keys) {
        int partition = ask.partition();
        return new PurgeReply.Keys(ask.id(), ReplicaStatus.OK, fence, fences.purgedFence(partition), bootId, keys);
    }

    private static PurgeReply.Keys refusal(PurgeRequest.Ask ask, ReplicaStatus status) {
        return new PurgeReply.Keys(ask.id(), status, PurgeFence.NONE, PurgeFence.NONE, /* bootId= */ 0, List.of());
    }

    private void raise(Awaited asked, long bootId, EventContext event) {
        NodeId from = asked.from;
        PurgeRequest.Raise raise = asked.raise;
        int partition = raise.partition();
        ClusterView view = event.cluster().view();
        if (!takesPart(from, partition, raise.ring(), view)) {
            sender.send(from, promiseReply(raise, ReplicaStatus.NOT_OWNER, PurgeFence.NONE));
            return;
        }
        fences.observe(partition, /* fence= */ PurgeFence.NONE, raise.purgedFence());
        boolean owner = view.topology().settled().owns(self, partition);
        if (fences.isUnpromised(partition, raise.purgedFence())
                || (owner && (raise.bootId() != bootId || purgeStore.isIncomplete(partition)))) {
            // This node has missed an earlier purge. Or it is an owner that has restarted or lost data since it
            // confirmed the keys, and may no longer hold them.
            sender.send(from, promiseReply(raise, ReplicaStatus.NOT_OWNER, PurgeFence.NONE));
        } else if (raise.fence().isOlderThan(fences.forwardingFence(partition))) {
            // This node already uses a higher fence, if only for the puts that it forwards, so this purge would not
            // outdate them. Naming that fence makes the leader give up the round.
            sender.send(from, promiseReply(raise, ReplicaStatus.OK, fences.forwardingFence(partition)));
        } else {
            fences.adopt(partition, raise.fence());
            promise(asked, owner, event.out());
        }
    }

    private static PurgeReply.Done promiseReply(PurgeRequest.Raise raise, ReplicaStatus status, PurgeFence fence) {
        return new PurgeReply.Done(raise.id(), status, fence, /* committed= */ false);
    }

    /**
     * Makes the awaited promises that hold by now, because the older requests are over and the hints delivered. Waiting
     * for the leader to ask again would slow rounds down so much that purges could not keep up with deletes.
     */
    void tick(long bootId, EventContext event) {
        if (!awaited.isEmpty()) {
            List<Awaited> all = List.copyOf(awaited.values());
            awaited.clear();
            for (Awaited each : all) {
                if (event.nanos() - each.untilNanos < 0) {
                    raise(each, bootId, event);
                }
            }
        }
    }

    /** Promises the fence once the promise holds, now or at a later tick. */
    private void promise(Awaited asked, boolean owner, Effects out) {
        PurgeRequest.Raise raise = asked.raise;
        int partition = raise.partition();
        // A repeated request: the promise is on the disk already.
        if (!fences.isUnpromised(partition, raise.fence())) {
            sender.send(asked.from, promiseReply(raise, ReplicaStatus.OK, raise.fence()));
            return;
        }
        // A request that has ended in this event may have left a hint that the stores do not show yet. The promise
        // would overlook it, so it also waits while there are unapplied writes.
        boolean nothingOlder = !purgeStore.hasUnappliedWrites()
                && !purgeStore.keepsHints(partition)
                && (owner || !purgeStore.holds(partition))
                && !purgeStore.hasOlderRequests(partition, raise.fence());
        if (!journal.isWriting(partition) && nothingOlder && purgeStore.isWritable()) {
            fences.promiseStarted(partition, raise.fence(), raise.isInternal());
            journal.promise(asked.from, raise, out);
        } else {
            awaited.put(partition, asked);
        }
    }

    private void commit(NodeId from, PurgeRequest.Commit commit, EventContext event) {
        int partition = commit.partition();
        ClusterView view = event.cluster().view();
        if (!takesPart(from, partition, commit.ring(), view)
                || !view.topology().settled().owns(self, partition)) {
            return;
        }
        participantHashes.put(partition, commit.ring());
        // A leader commits only after all nodes have promised. If this node's disk lacks that promise, it has gone back
        // in time and may hold older copies. Treat that as a missed purge, and remove no keys.
        fences.observe(partition, PurgeFence.NONE, commit.fence());
        if (journal.isWriting(partition) || fences.isUnpromised(partition, commit.fence())) {
            return;
        }
        // The leader repeats a commit whose reply was lost or slow. The purge is done, so only answer.
        if (commit.fence().isAtMost(fences.purgedFence(partition))) {
            sender.send(
                    from, new PurgeReply.Done(commit.id(), ReplicaStatus.OK, commit.fence(), /* committed= */ true));
        } else if (purgeStore.isWritable()) {
            Effects out = event.out();
            List<KeyDigest> keys = commit.keys().contains(TombstonePurge.NO_KEY) ? List.of() : commit.keys();
            keys.forEach(key -> out.count(MetricEvent.KEY_PURGED));
            journal.purge(from, commit.id(), partition, commit.fence(), keys, out);
        }
    }

    /**
     * Whether a node outside the ring may keep hints of the partition, as far as this owner knows. None does if the
     * last purge had the same nodes: each has then promised that it keeps no hint, and non-members get no new ones.
     */
    boolean mayNonMembersKeepHints(int partition, ClusterView view) {
        return !view.nonMembers().isEmpty()
                && participantHashes.getOrDefault(partition, 0L) != PurgeRoundNodes.hash(view);
    }

    /** Notes that a log entry is durable, and replies to the leader that waits for it. */
    void persisted(FenceJournal.PendingWrite write) {
        journal.persisted(write);
        if (write.waiter() instanceof FenceJournal.Waiter(NodeId leader, long requestId)) {
            boolean isPurge = write.kind() == FenceJournal.Kind.PURGE;
            sender.send(leader, new PurgeReply.Done(requestId, ReplicaStatus.OK, write.fence(), isPurge));
        }
    }
}
