package dev.gramme.protocol.tombstone;

import dev.gramme.model.ring.LoopPartitions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Asks the owners of partitions for their fences when this node starts, joins or gains a partition, so that it accepts
 * no outdated data.
 *
 * <p>A node that gains a partition must accept nothing older than the last purge of any owner, and a joining node must
 * keep no such hint. So it asks all settled owners, and reports itself prepared only when all have answered and the
 * answers are on its disk. Owners answer once they know of the same change of the ring; from then on they purge nothing
 * until it is over, so their answers stay valid.
 *
 * <p>Meanwhile a member accepts data that is not older than its own promise, because owners purge only what all members
 * have promised. A joining node accepts nothing, as if it were down, until the first owner answers. It then promises
 * that owner's fence and accepts data that is not older.
 *
 * <p>A joining node may still keep hints or states that nobody else has: it took them as part of a change of the ring
 * that was overtaken by this one, or it was a member before. They can't be older than its own last promise. So it waits
 * for all owners, and drops them only if an owner has purged something since that promise.
 *
 * <p>A member that starts also asks, but no request waits for an answer
 * ({@link PartitionFences#awaitsOwners}). It would hear of missed purges anyway; the sooner it does, the fewer writes
 * it must quarantine. It asks again if it learns of a ring without having seen the change: a node that founded the
 * cluster and has lost its disk starts with the cluster's first ring, whose owners may know nothing.
 */
final class FenceDiscovery {
    static final int FIRST_RETRY_MILLIS = 50;
    /**
     * Each wait is longer than the one before by a quarter. So once an owner is able to answer, it is asked again after
     * at most a quarter of the time that has passed.
     */
    private static final int RETRY_GROWTH_DIVISOR = 4;
    /** The longest wait while this node needs the answers to be prepared. */
    static final int MAX_RETRY_MILLIS = 1_000;
    /** The longest wait while nothing depends on the answers. */
    static final int MAX_RELAXED_RETRY_MILLIS = 5_000;
    /** Requests sent in one event. */
    private static final int REQUESTS_PER_EVENT = 64;

    private static final long NOT_ASKED = 0;

    private record Question(int partition, NodeId owner) implements Comparable<Question> {
        private static final Comparator<Question> ORDER =
                Comparator.comparingInt(Question::partition).thenComparing(Question::owner);

        @Override
        public int compareTo(Question other) {
            return ORDER.compare(this, other);
        }
    }

    private final NodeId self;
    private final LoopPartitions loopPartitions;
    private final PartitionFences fences;
    private final FenceJournal journal;
    /**
     * By question, the id of its requests, or {@link #NOT_ASKED}. A repeated question keeps its id, so that a late
     * answer still counts.
     */
    private final SortedMap<Question, Long> unanswered = new TreeMap<>();

    /** The questions that the current round of requests has yet to send. */
    private final ArrayDeque<Question> toAsk = new ArrayDeque<>();

    /** The owners that were down or suspected when it was their turn to be asked. */
    private final Set<NodeId> skippedOwners = new TreeSet<>();

    /** The questions in {@link #unanswered} that were asked, by id. */
    private final Map<Long, Question> askedById = new HashMap<>();

    /**
     * The partitions whose fences this node must learn before it is prepared, each with the highest purged fence
     * reported so far. An entry is removed when all owners have answered and the result is on the disk.
     */
    private final SortedMap<Integer, PurgeFence> purgedFences = new TreeMap<>();

    /** By partition, the first fence reported, where a joining node accepts nothing yet. */
    private final TreeMap<Integer, PurgeFence> firstFences = new TreeMap<>();
    /** The partition that was tried last by {@link #promiseNextPartition}. */
    private int lastPromised = -1;

    /** Whether this member's optional questions about all partitions are answered or in {@link #unanswered}. */
    private boolean askedAtStart;

    /** The ring change in progress; null if there is none. */
    private Proposal.@Nullable Id proposal;

    private Topology topology;
    private long retryNanos;
    /** 0 to ask at once. */
    private int retryMillis;

    private final boolean off;

    /** @param off whether this node does not purge; then it asks nothing and waits for nothing */
    FenceDiscovery(
            NodeId self,
            LoopPartitions loopPartitions,
            boolean off,
            PartitionFences fences,
            FenceJournal journal,
            Topology topology) {
        this.off = off;
        this.self = self;
        this.loopPartitions = loopPartitions;
        this.fences = fences;
        this.journal = journal;
        this.topology = topology;
    }

    /** Whether this node has all the fences that it needs to be prepared. */
    boolean isKnown() {
        return purgedFences.isEmpty();
    }

    void topologyChanged(Topology next) {
        long version = next.settled().version();
        // If the new settled ring is neither the previous one nor the proposed one, this node has missed a whole
        // change. The owners that it asked at its start may know nothing of later purges, so it asks again.
        boolean hasMissedChange = version != topology.settled().version()
                && version != topology.latest().version();
        topology = next;
        if (off) {
            return;
        }
        Proposal committed = next.proposal();
        Proposal.Id id = committed == null || next.target() == null ? null : committed.id();
        if (hasMissedChange || !Objects.equals(id, proposal)) {
            // The reset drops all open questions, so a member that still lacks answers must ask anew.
            askedAtStart &= !hasMissedChange && unanswered.isEmpty();
            proposal = id;
            reset();
            // A node that is in neither ring, or is being removed by force, never has to report itself prepared, so it
            // needs no answers.
            if (id != null && next.serves(self) && !isPrepared(next)) {
                startLearning();
            }
        }
        if (!askedAtStart && next.settled().members().containsKey(self)) {
            askedAtStart = true;
            for (int p : loopPartitions.among(next.settled().partitions())) {
                if (!ask(p)) {
                    fences.stopAwaitingOwners(p);
                }
            }
        }
    }

    /**
     * Whether this node had already reported itself prepared. Then the fences are on its disk; or it has lost that disk
     * during the change, and is treated like a member that starts without one.
     */
    private static boolean isPrepared(Topology topology) {
        return topology.phase() != null;
    }

    private void reset() {
        unanswered.clear();
        toAsk.clear();
        skippedOwners.clear();
        askedById.clear();
        purgedFences.keySet().forEach(fences::unrestrict);
        purgedFences.clear();
        firstFences.clear();
    }

    /** Asks about each partition that this node gains, or all if it joins, and restricts what it accepts there. */
    private void startLearning() {
        boolean joiningNode = !topology.settled().members().containsKey(self);
        if (joiningNode) {
            journal.becomesMember();
        }
        for (int p : loopPartitions.among(topology.settled().partitions())) {
            if (joiningNode || gains(p)) {
                purgedFences.put(p, PurgeFence.NONE);
                fences.restrict(p, joiningNode);
                if (!ask(p)) {
                    // There is no other owner that could have purged anything, so any fence is acceptable.
                    fences.accept(p, PurgeFence.NONE);
                }
            }
        }
    }

    private boolean gains(int partition) {
        return topology.owns(self, partition) && !topology.settled().owns(self, partition);
    }

    /** Adds a question for each other owner, which the next tick sends. Returns whether there is an owner to ask. */
    private boolean ask(int partition) {
        boolean any = false;
        for (NodeId owner : topology.settled().owners(partition)) {
            if (!owner.equals(self) && topology.serves(owner)) {
                Question question = new Question(partition, owner);
                any = true;
                unanswered.putIfAbsent(question, NOT_ASKED);
                retryMillis = 0;
            }
        }
        return any;
    }

    /** Ends the wait before the unanswered questions are repeated. */
    void askNow() {
        retryMillis = 0;
    }

    /** Asks at once if an owner has returned: until it answers, others may refuse the writes of this node. */
    void viewChanged(EventContext event) {
        if (skippedOwners.removeIf(event.cluster().view()::isReadable)) {
            askNow();
        }
        tick(event);
    }

    void tick(EventContext event) {
        if (unanswered.isEmpty() && purgedFences.isEmpty()) {
            return;
        }
        ask(event);
        promiseNextPartition(event.out());
        firstFences.keySet().removeIf(p -> !fences.acceptsNothing(p));
        purgedFences.entrySet().removeIf(entry -> hasLearned(entry.getKey(), entry.getValue(), event));
    }

    /**
     * Promises a fence that could not be promised when it was reported. Tries one partition per event, in turn, because
     * this reads all that the node still holds of it.
     */
    private void promiseNextPartition(Effects out) {
        for (int i = 0; i < firstFences.size(); i++) {
            Map.Entry<Integer, PurgeFence> after = firstFences.higherEntry(lastPromised);
            Map.Entry<Integer, PurgeFence> next = after == null ? firstFences.firstEntry() : after;
            lastPromised = next.getKey();
            if (promiseFirst(lastPromised, next.getValue(), out)) {
                return;
            }
        }
    }

    /**
     * Lets a joining node begin to accept data of the partition. If it holds nothing there, it promises {@code fence}
     * at once. Otherwise it waits for all owners: it keeps its data if none has purged since its own last promise, and
     * else the new promise removes the data.
     *
     * @return whether the node's data was read, which is enough work for one event
     */
    private boolean promiseFirst(int partition, PurgeFence fence, Effects out) {
        // This node still has hints or states from before it began to join, and they may be the only copies. A new
        // promise would discard them, so first hear from every owner whether a purge makes that necessary.
        if (journal.keepsAnything(partition)) {
            if (isAnyUnanswered(partition)) {
                return false;
            }
            if (!fences.isUnpromised(partition, purgedFences.getOrDefault(partition, PurgeFence.NONE))) {
                fences.accept(partition, fences.promisedFence(partition));
                return false;
            }
        }
        return journal.promiseFirst(partition, fence, out);
    }

    private boolean isAnyUnanswered(int partition) {
        return topology.settled().owners(partition).stream()
                .anyMatch(owner -> unanswered.containsKey(new Question(partition, owner)));
    }

    private void ask(EventContext event) {
        if (toAsk.isEmpty() && (retryMillis == 0 || event.nanos() - retryNanos >= 0)) {
            toAsk.addAll(unanswered.keySet());
            int maxMillis = purgedFences.isEmpty() ? MAX_RELAXED_RETRY_MILLIS : MAX_RETRY_MILLIS;
            retryMillis = Math.clamp(retryMillis + retryMillis / RETRY_GROWTH_DIVISOR, FIRST_RETRY_MILLIS, maxMillis);
            retryNanos = event.nanosIn(retryMillis);
        }
        for (int i = 0; i < REQUESTS_PER_EVENT && !toAsk.isEmpty(); i++) {
            Question question = toAsk.remove();
            if (!unanswered.containsKey(question)) {
                continue;
            }
            if (event.cluster().view().isReadable(question.owner())) {
                send(question, event.out());
            } else {
                skippedOwners.add(question.owner());
            }
        }
    }

    private void send(Question question, Effects out) {
        long ring = topology.latest().hash();
        // Without keys, the request asks only for the owner's fences.
        out.send(question.owner(), new PurgeRequest.Ask(id(question, out), question.partition(), ring, List.of()));
    }

    private long id(Question question, Effects out) {
        long known = unanswered.getOrDefault(question, NOT_ASKED);
        if (known != NOT_ASKED) {
            return known;
        }
        long id = out.nextId(RequestOrigin.BACKGROUND);
        unanswered.put(question, id);
        askedById.put(id, question);
        return id;
    }

    /** Whether all owners have answered and the result is on the disk. */
    private boolean hasLearned(int partition, PurgeFence purgedFence, EventContext event) {
        if (isAnyUnanswered(partition)) {
            return false;
        }
        if (fences.acceptsNothing(partition)
                || !journal.isStored(partition, purgedFence, gains(partition), event.out())) {
            return false;
        }
        fences.unrestrict(partition);
        return true;
    }

    void replied(NodeId from, PurgeReply.Keys reply, Effects out) {
        Question question = askedById.get(reply.id());
        if (question != null && question.owner().equals(from) && reply.status() == ReplicaStatus.OK) {
            askedById.remove(reply.id());
            unanswered.remove(question);
            int p = question.partition();
            purgedFences.computeIfPresent(p, (q, purgedFence) -> PurgeFence.max(purgedFence, reply.purgedFence()));
            // An owner that has lost data may report a fence below the purges of the other owners, and a joining node
            // may promise that fence first. So note every reported purge: one above the promise counts as missed, and
            // MissedPurges reacts to it once the first promise is durable.
            fences.observe(p, reply.fence(), reply.purgedFence());
            fences.stopAwaitingOwners(p);
            if (fences.acceptsNothing(p)) {
                firstFences.putIfAbsent(p, reply.fence());
                promiseFirst(p, firstFences.get(p), out);
            }
        }
    }
}
