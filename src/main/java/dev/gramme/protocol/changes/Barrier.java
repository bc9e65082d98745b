package dev.gramme.protocol.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.ShardMessage.Flush.Stage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Waits until all writes that have been acknowledged so far are published in one shard.
 *
 * <p>An owner keeps the notice of a write until the write is published. So in each round, the barrier asks all members
 * to answer once the notices that they hold now are delivered ({@link Flushes}). Callers that come during a round share
 * the next one.
 *
 * <p>In a history, a majority of a key's owners has a notice of each write, so any majority will do. A stream of keys
 * also waits for all members that are up, because one of them may have the only copy of a write.
 *
 * <p>Once a stream of keys has ended, no later event will correct one whose read has missed a write. So a round then
 * waits for the ring to settle, and has two {@linkplain Stage stages}, which bring every write to all running owners.
 * The members that are absent must be too few to have acknowledged a write by themselves.
 */
final class Barrier {
    static final int REPEAT_MILLIS = 500;

    private record Waiter(long endNanos, Consumer<Boolean> then) {}

    private final Shard shard;
    private final ChangeStream stream;
    private final StreamClient requests;
    private final Runnable onIdle;
    private final List<Waiter> ofThisRound = new ArrayList<>();
    /** The callers that came after the round began. Its answers may not cover the writes that they care about. */
    private final List<Waiter> ofNextRound = new ArrayList<>();

    /** The answers in this round, by node and loop. Each data loop answers for its own partitions. */
    private final Map<NodeId, SortedMap<Integer, ShardMessage.Flushed>> answers = new TreeMap<>();

    /** The id of this round's requests, by which answers to earlier rounds are ignored. */
    private long round;

    private Topology topology;
    private Stage stage = Stage.NOTICES;

    /** The members for which the stages of an ended stream do not wait. */
    private List<NodeId> absent = List.of();

    /** @param onIdle runs when nobody waits any more; nobody may wait here afterwards */
    Barrier(Shard shard, ChangeStream stream, StreamClient requests, Runnable onIdle) {
        this.shard = shard;
        this.stream = stream;
        this.requests = requests;
        this.onIdle = onIdle;
        this.topology = requests.node.view().topology();
        requests.after(REPEAT_MILLIS, this::tick);
    }

    /**
     * Waits for the writes that have been acknowledged before this call.
     *
     * @param then is told true once they are published; false if the time is up, or too many callers wait
     */
    void await(int millis, Consumer<Boolean> then) {
        if (ofNextRound.size() >= ChangeStreams.MAX_WAITING_READERS) {
            then.accept(false);
            return;
        }
        ofNextRound.add(new Waiter(requests.nowNanos() + millis * EventContext.NANOS_PER_MILLI, then));
        if (ofThisRound.isEmpty()) {
            beginRound();
        }
    }

    private void beginRound() {
        ofThisRound.addAll(ofNextRound);
        ofNextRound.clear();
        topology = requests.node.view().topology();
        absent = absentMembers();
        beginStage(isFinal() ? Stage.HINTS : Stage.NOTICES);
    }

    /** The writes of a strong bucket are on a majority anyway, and 0.9 knows no stages. */
    private boolean isFinal() {
        return !stream.isHistory()
                && requests.node.buckets().get(shard.bucket()) instanceof BucketProperties bucket
                && bucket.hasEnded(shard.stream())
                && bucket.policy() != ConflictPolicy.STRONG
                && requests.node.view().version().hasRisen();
    }

    /** A member with a full disk counts too, because it can take neither hints nor repairs. */
    private List<NodeId> absentMembers() {
        ClusterView view = requests.node.view();
        return isFinal()
                ? view.topology().membersAndEvicted().stream()
                        .filter(member -> !view.mayStore(member))
                        .toList()
                : List.of();
    }

    private void beginStage(Stage next) {
        stage = next;
        answers.clear();
        round = requests.nextId();
        ask();
    }

    private void ask() {
        if (isHeldUp()) {
            return;
        }
        for (NodeId member : topology.members()) {
            // A round also begins when the last one has passed, and then may have no callers.
            if (!ofThisRound.isEmpty() && !isComplete(member) && isAwaited(member)) {
                requests.node.send(
                        member,
                        new ShardMessage.Flush(round, shard, topology.latest().version(), stage, absent));
            }
        }
    }

    private boolean isAwaited(NodeId member) {
        return stage == Stage.NOTICES ? requests.node.view().mayAnswer(member) : !absent.contains(member);
    }

    void answered(NodeId from, ShardMessage.Flushed flushed) {
        if (flushed.id() == round) {
            SortedMap<Integer, ShardMessage.Flushed> ofLoops = answers.computeIfAbsent(from, first -> new TreeMap<>());
            // The node may have restarted with another number of loops, and so have divided its partitions differently.
            // Its earlier answers would then be counted for partitions that they did not cover, so discard them.
            ofLoops.values().removeIf(earlier -> earlier.loops() != flushed.loops());
            ofLoops.put(flushed.loop(), flushed);
            if (hasAnswered(from)) {
                endRoundIfPassed();
            }
        }
    }

    private Collection<ShardMessage.Flushed> answersOf(NodeId member) {
        return answers.getOrDefault(member, Collections.emptySortedMap()).values();
    }

    /** Whether all loops of the member have answered. Each answer says how many loops there are. */
    private boolean hasAnswered(NodeId member) {
        Collection<ShardMessage.Flushed> all = answersOf(member);
        return all.stream().anyMatch(each -> each.loops() == all.size());
    }

    /**
     * Whether the member has answered, and vouches for all its notices. It does not if it may have lost some, can't
     * read them, or knows a newer ring. It is then asked again.
     */
    private boolean isComplete(NodeId member) {
        return hasAnswered(member) && answersOf(member).stream().allMatch(ShardMessage.Flushed::isComplete);
    }

    /**
     * Whether each partition of the shard has a majority of complete owners, during a ring change in both rings. A
     * stream of keys also needs an answer, complete or not, from every member that is up.
     */
    private boolean isPassed() {
        if (isHeldUp()) {
            return false;
        }
        for (int partition = shard.number();
                partition < topology.settled().partitions();
                partition += stream.shards()) {
            for (List<NodeId> owners : topology.quorums(partition)) {
                if (2 * owners.stream().filter(this::isComplete).count() <= owners.size()) {
                    return false;
                }
            }
        }
        return stream.isHistory()
                || topology.members().stream().filter(this::isAwaited).allMatch(this::hasAnswered);
    }

    /** Whether the stream has ended, and the round can't pass before the ring settles or members return. */
    private boolean isHeldUp() {
        return stage != Stage.NOTICES && (topology.target() != null || areTooManyAbsent());
    }

    private boolean areTooManyAbsent() {
        return requests.node.buckets().get(shard.bucket()) instanceof BucketProperties bucket
                && new AbsentMembers(absent, requests.node.view())
                        .rejectionOfStream(bucket)
                        .isPresent();
    }

    private void endRoundIfPassed() {
        if (!isPassed()) {
            return;
        }
        if (stage == Stage.HINTS) {
            beginStage(Stage.REPAIRS);
        } else {
            List<Waiter> passed = List.copyOf(ofThisRound);
            ofThisRound.clear();
            beginRound();
            passed.forEach(waiter -> waiter.then.accept(true));
        }
    }

    private void tick() {
        endRoundIfPassed();
        giveUpOverdue(ofThisRound);
        giveUpOverdue(ofNextRound);
        if (ofThisRound.isEmpty() && ofNextRound.isEmpty()) {
            onIdle.run();
            return;
        }
        // All callers of this round have timed out, or other members must be asked. Either calls for a new round.
        if (ofThisRound.isEmpty()
                || requests.node.view().topology().epoch() != topology.epoch()
                || !absentMembers().equals(absent)) {
            beginRound();
        } else {
            ask();
        }
        requests.after(REPEAT_MILLIS, this::tick);
    }

    private void giveUpOverdue(List<Waiter> waiters) {
        long nowNanos = requests.nowNanos();
        // No member answers for a stream that its bucket has forgotten.
        boolean isKnown = requests.node.buckets().get(shard.bucket()) instanceof BucketProperties bucket
                && bucket.streamWith(shard.stream()) != null;
        Predicate<Waiter> isOverdue = waiter -> !isKnown || nowNanos - waiter.endNanos >= 0;
        List<Waiter> overdue = waiters.stream().filter(isOverdue).toList();
        waiters.removeIf(isOverdue);
        overdue.forEach(waiter -> waiter.then.accept(false));
    }
}
