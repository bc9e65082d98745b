package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.NodeId;
import dev.gramme.transport.LinkProbes;
import dev.gramme.transport.PeerStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recognises that this node's links lose large messages while the other members serve, as behind a tunnel with a
 * smaller MTU. Its connections open and pings pass, until the first large value blocks them. Thread-safe.
 *
 * <p>A frozen or busy peer stalls a connection too, so stalls only make the node probe its links. It goes on probing
 * while they fail, because a node that gets no traffic has no other way to learn that they work again.
 *
 * <p>This can't hold for all nodes at once. A node is blocked only if a peer says that it serves, and it asks that only
 * after it has stopped saying so itself. The last node to ask therefore finds nobody. Each round needs a new answer, so
 * the node is ready again if those peers die.
 */
final class LargeMessageBlock {
    /** A larger cluster is judged by a random sample. */
    private static final int MAX_PROBED = 6;

    /** One bad link does not say which of its ends is at fault. */
    private static final int MIN_BAD_LINKS = 2;

    private static final long STALLED_PING_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Longer than a peer takes from one probe to the next. */
    private static final long REPORT_KEPT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final long STALL_KEPT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long PAUSE_AFTER_LOSS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private enum State {
        CLEAR,
        /** Most links have failed the last probes. The node is still ready, but no longer says that it serves. */
        LOSING,
        BLOCKED
    }

    private final Map<NodeId, Long> reportedNanos = new HashMap<>();
    /** The peers with which this node's own last probes have lost a large message. */
    private final Set<NodeId> lost = new HashSet<>();
    /** The names of those, and of the probed peers that have reported a loss. */
    private final SortedSet<String> losing = new TreeSet<>();

    private final Map<NodeId, Long> stalledNanos = new HashMap<>();
    private List<NodeId> healthy = List.of();
    private State state = State.CLEAR;
    private boolean isProbing;
    private boolean hasProbed;
    private long probedNanos;

    /**
     * Takes one sample per second of the other members of the ring. If it returns true, the caller must probe the
     * links, and then call {@link #probed}.
     */
    synchronized boolean sample(Map<NodeId, PeerStatus> members, Predicate<NodeId> isUp, long nowNanos) {
        members.forEach((id, link) -> {
            if (link.connected() && link.roundTripNanos() >= STALLED_PING_NANOS) {
                stalledNanos.put(id, nowNanos);
            }
        });
        stalledNanos.values().removeIf(nanos -> nowNanos - nanos > STALL_KEPT_NANOS);
        reportedNanos.values().removeIf(nanos -> nowNanos - nanos > REPORT_KEPT_NANOS);
        lost.retainAll(members.keySet());
        healthy = members.keySet().stream()
                .filter(id -> isUp.test(id) && !isDoubtful(id))
                .toList();
        boolean hasLosses = state != State.CLEAR || !lost.isEmpty() || !reportedNanos.isEmpty();
        long pauseNanos = hasLosses ? PAUSE_AFTER_LOSS_NANOS : PAUSE_NANOS;
        if (isProbing || (!hasLosses && stalledNanos.isEmpty()) || (hasProbed && nowNanos - probedNanos < pauseNanos)) {
            return false;
        }
        isProbing = true;
        return true;
    }

    private boolean isDoubtful(NodeId peer) {
        return stalledNanos.containsKey(peer) || reportedNanos.containsKey(peer) || lost.contains(peer);
    }

    /**
     * Chooses the members to probe from a shuffled list. Doubtful links come first, but get only half of the places,
     * and healthy ones get the rest, or a few bad or dead peers would look like most of a large cluster.
     */
    synchronized List<NodeId> choose(List<NodeId> shuffled) {
        return Stream.of(
                        shuffled.stream().filter(this::isDoubtful).limit(MAX_PROBED / 2),
                        shuffled.stream().filter(healthy::contains),
                        shuffled.stream())
                .flatMap(peers -> peers)
                .distinct()
                .limit(MAX_PROBED)
                .toList();
    }

    /** Whether the last probe of this peer has lost a large message. */
    synchronized boolean hasLost(NodeId peer) {
        return lost.contains(peer);
    }

    /** Notes a loss on the peer's own connections, which may take another path, as through a proxy. */
    synchronized void lossReported(NodeId peer, long nowNanos) {
        reportedNanos.put(peer, nowNanos);
    }

    synchronized void probed(Map<NodeId, LinkProbes.Result> results, long nowNanos) {
        isProbing = false;
        hasProbed = true;
        probedNanos = nowNanos;
        lost.clear();
        losing.clear();
        int passed = 0;
        for (Map.Entry<NodeId, LinkProbes.Result> result : results.entrySet()) {
            NodeId peer = result.getKey();
            boolean hasPassed = result.getValue().outcome() == LinkProbes.Result.Outcome.PASSED;
            if (result.getValue().losesLargeMessages()) {
                lost.add(peer);
                losing.add(peer.name());
            } else if (hasPassed && reportedNanos.containsKey(peer)) {
                losing.add(peer.name());
            } else if (hasPassed) {
                passed++;
            }
        }
        // While any link works, silent peers count as good ones, or a peer's death could tip the balance.
        boolean isMostlyLosing = passed == 0 || 2 * losing.size() > results.size();
        if (losing.size() < MIN_BAD_LINKS || !isMostlyLosing) {
            state = State.CLEAR;
        } else if (state != State.CLEAR && results.values().stream().anyMatch(LinkProbes.Result::serves)) {
            state = State.BLOCKED;
        } else {
            state = State.LOSING;
        }
    }

    /** Whether this node has good links to enough members for a write, not counting the one that asks. */
    synchronized boolean servesWithout(NodeId asker, int writeQuorum) {
        return state == State.CLEAR
                && 1 + healthy.stream().filter(id -> !id.equals(asker)).count() >= writeQuorum;
    }

    /** The observation and the things to check, while this node must not be ready. */
    synchronized Optional<String> problem() {
        return state != State.BLOCKED
                ? Optional.empty()
                : Optional.of("its links to " + String.join(", ", losing)
                        + " carry small messages but lose large ones, while other members serve. Compare its MTU with"
                        + " that of the path (`tracepath`), and look for packet loss");
    }
}
