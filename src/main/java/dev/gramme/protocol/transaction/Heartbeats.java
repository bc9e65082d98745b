package dev.gramme.protocol.transaction;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TransactionMessage.Attempt;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks which transactions some node is working on. Locks that stay for long look abandoned, so other nodes would
 * start a {@link Recovery} and read the transaction status, which may hold megabytes of new values. To spare them that,
 * each node regularly sends all members the list of its long-running attempts. A lock or a transaction status is
 * <em>covered</em> while such a list names it, or this node works on it.
 *
 * <p>A heartbeat only saves others the work. It is not a lease, and safety does not depend on it. It lapses unless it
 * is renewed.
 */
final class Heartbeats {
    /** A coordinator's first announcement also waits this long, so most transactions end without one. */
    private static final int RENEWAL_MILLIS = 300;

    private static final Knob LAPSE_MILLIS = new Knob("life of a heartbeat", 1_500, 100);

    /** Extra time for a sender that the failure detector trusts. Taking over from a busy node only adds load. */
    private static final Knob BUSY_MILLIS = new Knob("extra life of a trusted heartbeat", 4_500, 1);

    /**
     * The last list from one node, with its boot id at that time. A node that has restarted since has lost that work.
     */
    private record Heard(Map<Bytes, List<Attempt>> byTransaction, long lapseNanos, long bootId) {}

    private final NodeId self;
    private final Transactions.Node node;
    /**
     * The work in progress at this node. An {@link Attempt} without a dot stands for all attempts of its transaction.
     */
    private final Set<Heartbeat> own = new LinkedHashSet<>();

    private final Map<NodeId, Heard> heard = new TreeMap<>();
    /**
     * The list that was sent last. When the work ends, one empty list follows, so that others need not wait for the
     * lapse.
     */
    private List<Attempt> announced = List.of();

    private long announceNanos = Long.MIN_VALUE;

    Heartbeats(NodeId self, Transactions.Node node) {
        this.self = self;
        this.node = node;
    }

    /** Tells the other nodes about one piece of work, until it is stopped. */
    final class Heartbeat {
        private final Attempt attempt;
        private final long quietUntilNanos;

        private Heartbeat(Attempt attempt, int quietMillis) {
            this.attempt = attempt;
            this.quietUntilNanos = node.nanosIn(quietMillis);
        }

        void stop() {
            own.remove(this);
        }
    }

    /** Covers the status, and the locks of one attempt. Those of earlier attempts are left to recovery. */
    Heartbeat forCoordinator(Bytes transaction, Dot attempt) {
        return add(new Heartbeat(new Attempt(transaction, attempt), RENEWAL_MILLIS));
    }

    /**
     * Covers the status and all locks. It is announced with the next tick, because the other replicas of the status
     * wait only briefly before they start recoveries of their own.
     */
    Heartbeat forRecovery(Bytes transaction) {
        announceNanos = Long.MIN_VALUE;
        return add(new Heartbeat(new Attempt(transaction, /* dot= */ null), /* quietMillis= */ 0));
    }

    private Heartbeat add(Heartbeat heartbeat) {
        own.add(heartbeat);
        return heartbeat;
    }

    /** Whether some node, this one included, is at work on any attempt of the transaction. */
    boolean isStatusCovered(Bytes transaction) {
        return isCovered(transaction, attempt -> true);
    }

    /** Whether some node, this one included, is at work on this lock's attempt, or is recovering its transaction. */
    boolean isCovered(TransactionMessage.LockedKey locked) {
        KeyLock lock = locked.lock();
        return TransactionStatus.isAt(locked.key())
                ? isStatusCovered(lock.transaction())
                : isCovered(
                        lock.transaction(),
                        attempt -> attempt.dot() == null || lock.attempt().equals(attempt.dot()));
    }

    private boolean isCovered(Bytes transaction, Predicate<Attempt> counts) {
        for (Heartbeat heartbeat : own) {
            if (heartbeat.attempt.transaction().equals(transaction) && counts.test(heartbeat.attempt)) {
                return true;
            }
        }
        heard.entrySet().removeIf(each -> hasLapsed(each.getKey(), each.getValue()));
        return heard.values().stream()
                .flatMap(each -> each.byTransaction.getOrDefault(transaction, List.of()).stream())
                .anyMatch(counts);
    }

    private boolean hasLapsed(NodeId sender, Heard last) {
        ClusterView view = node.view();
        // The heartbeat may only be late because its sender is busy. If that node is up and has not restarted, it is
        // probably still at work, and taking over would only add load. So it gets extra time.
        boolean isTrusted = view.isReadable(sender) && view.bootId(sender) == last.bootId;
        return node.hasPassed(
                last.lapseNanos + (isTrusted ? node.knobs().of(BUSY_MILLIS) * EventContext.NANOS_PER_MILLI : 0));
    }

    void received(NodeId from, TransactionMessage.Working working) {
        heard.put(
                from,
                new Heard(
                        working.attempts().stream().collect(Collectors.groupingBy(Attempt::transaction)),
                        node.nanosIn(node.knobs().of(LAPSE_MILLIS)
                                + node.view().sites().roundTripMillis()),
                        node.view().bootId(from)));
    }

    /** All members are told, because a client may repeat its request at any of them. */
    void tick() {
        if (!node.hasPassed(announceNanos)) {
            return;
        }
        List<Attempt> attempts = own.stream()
                .filter(heartbeat -> node.hasPassed(heartbeat.quietUntilNanos))
                .map(heartbeat -> heartbeat.attempt)
                .toList();
        if (attempts.isEmpty() && announced.isEmpty()) {
            return;
        }
        announced = attempts;
        announceNanos = node.nanosIn(RENEWAL_MILLIS);
        ClusterView view = node.view();
        for (NodeId member : view.liveness().keySet()) {
            if (!member.equals(self) && view.mayAnswer(member)) {
                node.send(member, new TransactionMessage.Working(attempts));
            }
        }
    }

    boolean isBusy() {
        return !own.isEmpty() || !announced.isEmpty();
    }
}
