package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Probes members for the failure detector, and reports those that answer nobody as suspects. A probe is a ping; if it
 * is not answered in time, k other members are asked to ping the target too (Das et al. 2002, 3.1).
 * {@link RelayedPings} is their side of that.
 *
 * <p>A member that was asked to ping a target and gets no answer says so (Lifeguard's nack). If a node does not even
 * get nacks, it has reason to doubt itself.
 *
 * <p>The other members are called <em>proxies</em>. A probe is identified by its sequence number, which acks and nacks
 * repeat. {@link LocalHealth} is that self-doubt: the worse it is, the more it stretches this node's timeouts.
 */
final class MemberProbes {
    /** SWIM's k: how many other members are asked. */
    static final int PROXIES = 3;

    /** A probe that has ended without an answer, which may still arrive late. */
    private record TimedOut(NodeId target, long untilNanos) {}

    private static final class Probe {
        final NodeId target;
        /**
         * Only tests whether this node reaches the target: no other member is asked, and the target is not suspected.
         */
        final boolean reachabilityOnly;

        final TreeSet<NodeId> askedProxies = new TreeSet<>();
        long sentNanos;
        /** When the direct ping counts as missed, and proxies are asked. */
        long indirectNanos;

        long timeoutNanos;
        int nacks;
        /** Whether the direct ping was given up. Also set if no proxy was asked. */
        boolean indirectSent;
        /** Whether the transport has reported that it could not send the ping to the target. */
        boolean undelivered;
        /** The target is alive and will not be suspected. The probe stays open for its direct answer. */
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
    private final Members members;
    private final GossipSender sender;
    private final SortedMap<Long, Probe> probes = new TreeMap<>();
    private final SortedMap<Long, TimedOut> timedOut = new TreeMap<>();
    private final RelayedPings relays;
    private long sequence;

    /**
     * @param firstSequence far from the numbers of other processes with the same id, so that an answer meant for them
     *     does not count here
     */
    MemberProbes(Timings timings, LocalHealth health, long firstSequence, Members members, GossipSender sender) {
        this.timings = timings;
        this.health = health;
        this.members = members;
        this.sender = sender;
        this.sequence = firstSequence;
        this.relays = new RelayedPings(timings, sender, this::nextSequence);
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
        probe.sentNanos = nowNanos;
        probe.indirectNanos = nowNanos + (reachabilityOnly ? direct : health.stretch(direct));
        probe.timeoutNanos = nowNanos + (reachabilityOnly ? total : health.stretch(total));
        long number = nextSequence();
        probes.put(number, probe);
        sender.ping(target, number);
    }

    void handleRequest(NodeId requester, long requestersSequence, NodeId target, long nowNanos) {
        relays.ping(requester, requestersSequence, target, nowNanos);
    }

    void acked(NodeId from, long number, long nowNanos) {
        if (relays.acked(number)) {
            members.reachability().recordAnswer(from);
            return;
        }
        Probe probe = probes.get(number);
        if (probe == null) {
            ackedLate(from, number);
            return;
        }
        // A failed test of reachability does not worsen this node's health, so a successful one does not improve it. A
        // full probe does, once.
        if (!probe.answeredByProxy && !probe.reachabilityOnly) {
            health.improve();
        }
        if (from.equals(probe.target)) {
            probes.remove(number);
            members.reachability().recordAnswer(from);
            members.reachability().peer(from).recordRoundTrip(nowNanos - probe.sentNanos);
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
            members.reachability().recordAnswer(from);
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
        if (relays.undeliverable(number)) {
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
            // This proxy never got the request. Its missing nack must neither be awaited nor count against this node's
            // health.
            probe.askedProxies.remove(to);
        }
        endIfHopeless(number, probe);
    }

    /** When {@link #tick} is due next. */
    long dueNanos() {
        long due = relays.dueNanos();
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
        relays.tick(nowNanos);
        timedOut.values().removeIf(late -> nowNanos >= late.untilNanos());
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
            members.reachability().recordSendFailure(probe.target);
        } else {
            members.reachability().recordMiss(probe.target);
        }
        if (!probe.reachabilityOnly) {
            pingAgain(number, probe);
            for (NodeId proxy : members.order().sample(PROXIES, id -> !id.equals(probe.target) && mayBeProxy(id))) {
                probe.askedProxies.add(proxy);
                sender.pingRequest(proxy, number, probe.target);
            }
        }
    }

    private boolean mayBeProxy(NodeId id) {
        return members.isAlive(id)
                && members.membershipTable().status(id) == MemberStatus.ALIVE
                && !members.reachability().peer(id).isUnreachable();
    }

    /** Pings the target a second time, because a single message may be lost. That costs less than a wrong suspicion. */
    private void pingAgain(long number, Probe probe) {
        if (!probe.undelivered) {
            sender.ping(probe.target, number);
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
        // A proxy that sent neither ack nor nack suggests that the fault is this node's. Without any proxy, the failed
        // probe itself does. A ping that could not be sent says nothing about this node's speed.
        int missedNacks = probe.askedProxies.size() - probe.nacks;
        if (!probe.undelivered) {
            health.worsen(probe.askedProxies.isEmpty() ? 1 : missedNacks);
        }
        members.accuse(probe.target, /* down= */ false);
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        probes.values().forEach(probe -> {
            probe.sentNanos += nanos;
            probe.indirectNanos += nanos;
            probe.timeoutNanos += nanos;
        });
        relays.extendDeadlines(nanos);
    }

    void forget(NodeId target) {
        probes.values().removeIf(probe -> probe.target.equals(target));
    }
}
