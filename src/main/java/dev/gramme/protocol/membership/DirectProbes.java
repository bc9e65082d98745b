package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.membership.IndirectProbes.Relay;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Probes members. A probe is a ping; if it is not answered in time, k other members are asked to ping the target too
 * (Das et al. 2002, 3.1). This class also pings targets for other members.
 *
 * <p>A member that was asked to ping a target and gets no answer says so (Lifeguard's nack). If a node does not even
 * get nacks, it has reason to doubt itself.
 */
final class DirectProbes {
    /** SWIM's k: how many other members are asked. */
    static final int PROXIES = 3;

    /** A probe that has ended without an answer, which may still arrive late. */
    private record TimedOut(NodeId target, long untilNanos) {}

    /** Sends the messages of probes and records their results. */
    interface Actions {
        void ping(NodeId to, long sequence);

        void pingRequest(NodeId to, long sequence, NodeId target);

        void ack(NodeId to, long sequence);

        void nack(NodeId to, long sequence);

        /** Chooses up to {@code count} members other than {@code target}, which may reach it when this node can't. */
        List<NodeId> proxies(NodeId target, int count);

        /** The target has answered this node. */
        void recordAnswer(NodeId target);

        /** The target has not answered this node in time. */
        void recordMiss(NodeId target);

        /** A message to the target could not be sent. */
        void recordSendFailure(NodeId target);

        /** The target has answered no member. */
        void startSuspicion(NodeId target);
    }

    private static final class Probe {
        final NodeId target;
        /**
         * Only tests whether this node reaches the target: no other member is asked, and the target is not suspected.
         */
        final boolean reachabilityOnly;

        final TreeSet<NodeId> askedProxies = new TreeSet<>();
        long indirectNanos;
        long timeoutNanos;
        int nacks;
        boolean indirectSent;
        boolean undelivered;
        boolean answeredByProxy;
        /** Later answers are ignored. */
        final long ignoreAfterNanos;

        Probe(NodeId target, boolean reachabilityOnly, long ignoreAfterNanos) {
            this.target = target;
            this.reachabilityOnly = reachabilityOnly;
            this.ignoreAfterNanos = ignoreAfterNanos;
        }

        /**
         * Whether waiting is useless: the ping could not be sent, and every proxy reports that it got no answer either.
         */
        boolean isHopeless() {
            return undelivered && indirectSent && nacks >= askedProxies.size();
        }
    }

    private final Timings timings;
    private final LocalHealth health;
    private final Actions actions;
    private final SortedMap<Long, Probe> probes = new TreeMap<>();
    private final SortedMap<Long, TimedOut> timedOut = new TreeMap<>();
    private final IndirectProbes indirectProbes = new IndirectProbes();
    private long sequence;

    /**
     * @param firstSequence far from the numbers of other processes with the same id, so that an answer meant for them
     *     does not count here
     */
    DirectProbes(Timings timings, LocalHealth health, long firstSequence, Actions actions) {
        this.timings = timings;
        this.health = health;
        this.actions = actions;
        this.sequence = firstSequence;
    }

    long nextSequence() {
        return ++sequence;
    }

    /** @param reachabilityOnly see {@link #probe} */
    boolean isProbing(NodeId target, boolean reachabilityOnly) {
        return probes.values().stream()
                .anyMatch(probe -> probe.reachabilityOnly == reachabilityOnly
                        && probe.target.equals(target)
                        && !probe.answeredByProxy);
    }

    /**
     * Starts a probe.
     *
     * @param reachabilityOnly only test whether this node reaches the target: ask no other member, and do not suspect
     *     the target
     */
    void probe(NodeId target, boolean reachabilityOnly, long nowNanos) {
        long direct = Timings.nanos(timings.directMillis());
        long total = Timings.nanos(timings.probeMillis());
        Probe probe = new Probe(target, reachabilityOnly, nowNanos + total * (LocalHealth.MAX + 1));
        probe.indirectNanos = nowNanos + (reachabilityOnly ? direct : health.stretch(direct));
        probe.timeoutNanos = nowNanos + (reachabilityOnly ? total : health.stretch(total));
        long number = nextSequence();
        probes.put(number, probe);
        actions.ping(target, number);
    }

    /** Pings {@code target} for a member that does not reach it. */
    void handleRequest(NodeId requester, long requestersSequence, NodeId target, long nowNanos) {
        if (indirectProbes.hasRoom()) {
            // The nack must arrive before the requester's own probe ends.
            long patience = Timings.nanos(timings.probeMillis() - timings.directMillis()) / 2;
            long number = nextSequence();
            indirectProbes.add(number, new Relay(requester, requestersSequence, nowNanos + patience));
            actions.ping(target, number);
        }
    }

    void acked(NodeId from, long number) {
        Relay relay = indirectProbes.remove(number);
        if (relay != null) {
            actions.ack(relay.requester(), relay.requestersSequence());
            actions.recordAnswer(from);
            return;
        }
        Probe probe = probes.get(number);
        if (probe == null) {
            ackedLate(from, number);
            return;
        }
        if (!probe.answeredByProxy && !probe.reachabilityOnly) {
            health.improve();
        }
        if (from.equals(probe.target)) {
            probes.remove(number);
            actions.recordAnswer(from);
        } else if (probe.askedProxies.contains(from)) {
            probe.answeredByProxy = true;
        }
    }

    /**
     * Handles an answer that came after the probe had ended. The target must still refute the suspicion, but it is
     * reachable, only slow. Such answers count for as long as the longest stretched probe lasts.
     */
    private void ackedLate(NodeId from, long number) {
        TimedOut late = timedOut.get(number);
        if (late != null && from.equals(late.target())) {
            timedOut.remove(number);
            actions.recordAnswer(from);
        }
    }

    void nacked(NodeId from, long number) {
        Probe probe = probes.get(number);
        if (probe != null && probe.askedProxies.contains(from)) {
            probe.nacks++;
            endIfHopeless(number, probe);
        }
    }

    /** Handles a ping or ping request that could not be sent to {@code to}. */
    void undeliverable(NodeId to, long number) {
        Relay relay = indirectProbes.remove(number);
        if (relay != null) {
            nack(relay);
            return;
        }
        Probe probe = probes.get(number);
        if (probe == null) {
            return;
        }
        if (to.equals(probe.target)) {
            probe.undelivered = true;
            pingIndirectly(number, probe);
        } else {
            probe.askedProxies.remove(to);
        }
        endIfHopeless(number, probe);
    }

    /** When {@link #tick} is due next. */
    long dueNanos() {
        long due = indirectProbes.dueNanos();
        for (Probe probe : probes.values()) {
            long next = probe.indirectSent ? probe.timeoutNanos : Math.min(probe.indirectNanos, probe.timeoutNanos);
            due = Math.min(due, next);
        }
        return due;
    }

    void tick(long nowNanos) {
        List<Long> due = new ArrayList<>();
        probes.forEach((number, probe) -> {
            if (nowNanos >= Math.min(probe.indirectNanos, probe.timeoutNanos)) {
                due.add(number);
            }
        });
        due.forEach(number -> advance(number, probes.get(number), nowNanos));
        indirectProbes.removeLate(nowNanos).forEach(this::nack);
        timedOut.values().removeIf(j -> nowNanos >= j.untilNanos());
    }

    private void advance(long number, @Nullable Probe probe, long nowNanos) {
        if (probe == null) {
            return;
        }
        if (nowNanos >= probe.timeoutNanos) {
            endUnanswered(number, probe);
        } else if (!probe.indirectSent) {
            pingIndirectly(number, probe);
        }
    }

    private void pingIndirectly(long number, Probe probe) {
        if (probe.indirectSent) {
            return;
        }
        probe.indirectSent = true;
        if (probe.undelivered) {
            actions.recordSendFailure(probe.target);
        } else {
            actions.recordMiss(probe.target);
        }
        if (!probe.reachabilityOnly) {
            pingAgain(number, probe);
            for (NodeId proxy : actions.proxies(probe.target, PROXIES)) {
                probe.askedProxies.add(proxy);
                actions.pingRequest(proxy, number, probe.target);
            }
        }
    }

    /** Pings the target a second time, because a single message may be lost. That costs less than a wrong suspicion. */
    private void pingAgain(long number, Probe probe) {
        if (!probe.undelivered) {
            actions.ping(probe.target, number);
        }
    }

    private void endIfHopeless(long number, Probe probe) {
        if (probe.isHopeless()) {
            endUnanswered(number, probe);
        }
    }

    private void endUnanswered(long number, Probe probe) {
        probes.remove(number);
        timedOut.put(number, new TimedOut(probe.target, probe.ignoreAfterNanos));
        if (probe.reachabilityOnly || probe.answeredByProxy) {
            return;
        }
        int missedNacks = probe.askedProxies.size() - probe.nacks;
        if (!probe.undelivered) {
            health.worsen(probe.askedProxies.isEmpty() ? 1 : missedNacks);
        }
        actions.startSuspicion(probe.target);
    }

    private void nack(Relay relay) {
        if (timings.lifeguard()) {
            actions.nack(relay.requester(), relay.requestersSequence());
        }
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        probes.values().forEach(probe -> {
            probe.indirectNanos += nanos;
            probe.timeoutNanos += nanos;
        });
        indirectProbes.extendDeadlines(nanos);
    }

    void forget(NodeId target) {
        probes.values().removeIf(probe -> probe.target.equals(target));
    }
}
