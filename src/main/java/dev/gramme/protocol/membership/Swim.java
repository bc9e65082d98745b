package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One node's part of failure detection and gossip, by the SWIM protocol (Das et al. 2002) with the extensions of
 * Lifeguard (Dadgar et al. 2018).
 *
 * <p>This is the entry point for the control plane, which passes it messages and ticks and reads the members'
 * descriptors. It keeps the timers; {@link MemberProbes} does the pinging, {@link Members} applies rumours, and
 * {@link GossipSender} builds the messages.
 *
 * <p>Not thread-safe. Randomness comes from a seed, and the time from {@link #advanceTime}, which must be called first
 * in each event.
 */
public final class Swim {
    /**
     * The reason for which a second process with the same id is refused. A refused process recognises this very text
     * and then gives up the id, so the text is part of the protocol.
     */
    public static final String ALREADY_RUNNING =
            "a node with this id is already running. Give this one an id of its own, or stop the other first";

    /** How many members get fresh rumours at once, besides what pings carry. */
    static final int GOSSIP_FANOUT = 3;

    /** How many members get urgent news at once. */
    static final int URGENT_FANOUT = 16;

    /** How many members a node informs before it restarts. It can't rely on them to pass that on in time. */
    static final int FAREWELL_FANOUT = 64;

    /**
     * Messages carry a digest (hash) of the sender's member table. Digests differ while rumours spread, so they are a
     * reason for a full sync only if nothing has changed for this long.
     */
    private static final long QUIET_NANOS = 1_000_000_000L;

    /** The longest time between two ticks while members change, for work without a deadline in {@link #dueNanos}. */
    private static final long MAX_TICK_NANOS = 25_000_000L;

    /** The same while nothing changes. */
    private static final long MAX_QUIET_TICK_NANOS = 500_000_000L;

    /** The shortest time between two ticks. */
    private static final long MIN_TICK_NANOS = 1_000_000L;

    /** If an event comes this long after a tick was due, the process was paused. No member is blamed for that time. */
    private static final long LATE_NANOS = 125_000_000L;

    private final Timings timings;
    private final MembershipEffects out;
    private final LocalHealth health;
    private final Members members;
    private final GossipSender gossipSender;
    private final MemberProbes probes;
    private final DuplicateIdResolver duplicateIdResolver;
    private long nowNanos;
    private long tickedNanos;
    private long nextProbeNanos;
    private long nextRetryNanos;
    private long nextGossipNanos;
    private long nextExchangeNanos;
    private long nextForgetNanos;

    /** @param localDescriptor this node's descriptor, with an incarnation above those of earlier boots */
    public Swim(MemberDescriptor localDescriptor, Timings timings, long seed, MembershipEffects out, long nowNanos) {
        this.timings = timings;
        this.out = out;
        this.nowNanos = nowNanos;
        this.tickedNanos = nowNanos;
        SplittableRandom random = new SplittableRandom(seed);
        health = new LocalHealth(timings);
        members = new Members(localDescriptor, timings, health, random.split(), nowNanos);
        gossipSender = new GossipSender(members, out, timings.lifeguard());
        // The probes' numbers begin below 2^40, at a point that depends on the boot id, so that acks for an earlier
        // process match no probe. Callers of ping() use numbers from 2^62.
        probes = new MemberProbes(
                timings, health, MembershipTable.mix(localDescriptor.bootId()) >>> 24, members, gossipSender);
        duplicateIdResolver = new DuplicateIdResolver(timings, members, probes, gossipSender, out);
        nextProbeNanos = nowNanos + random.nextLong(Timings.nanos(timings.periodMillis()));
        nextRetryNanos = nextProbeNanos;
        nextGossipNanos = nowNanos;
        nextExchangeNanos = nowNanos + random.nextLong(Timings.nanos(timings.exchangeMillis()));
        nextForgetNanos = nowNanos;
    }

    /** For tests. */
    Members members() {
        return members;
    }

    /** Sets the hashes that other nodes compare with theirs: of the ring table, and of the buckets and keys. */
    public void setTableHashes(long ring, long buckets) {
        gossipSender.setTableHashes(ring, buckets);
    }

    /** Sets the current time. If a tick has long been due, this process was paused and received nothing. */
    public void advanceTime(long now) {
        long gap = now - nowNanos;
        // Both must be long: the time since the last event, and the delay of the tick. The first alone is normal when
        // idle, and the second alone means that events are still being handled.
        boolean wasPaused = Math.min(gap, now - dueNanos()) > LATE_NANOS;
        nowNanos = now;
        members.setNow(now);
        if (wasPaused) {
            probes.extendDeadlines(gap);
            members.extendDeadlines(gap);
            duplicateIdResolver.extendDeadlines(gap);
            health.worsen(1);
        }
    }

    /** When the next {@link #tick} is due. */
    public long dueNanos() {
        boolean isLively = tickedNanos - members.changedNanos() < QUIET_NANOS;
        long due = tickedNanos + (isLively ? MAX_TICK_NANOS : MAX_QUIET_TICK_NANOS);
        due = Math.min(due, Math.min(probes.dueNanos(), members.dueNanos()));
        if (members.membershipTable().size() > 1) {
            due = Math.min(due, Math.min(nextProbeNanos, nextRetryNanos));
            due = members.dissemination().isEmpty() ? due : Math.min(due, nextGossipNanos);
        }
        return Math.max(due, tickedNanos + MIN_TICK_NANOS);
    }

    public void tick() {
        tickedNanos = nowNanos;
        probes.tick(nowNanos);
        if (nowNanos >= nextProbeNanos) {
            // Lifeguard stretches the period too. Probes that were missed during a pause are left out.
            long period = health.stretch(Timings.nanos(timings.periodMillis()));
            nextProbeNanos = Math.max(nextProbeNanos + period, nowNanos + period / 2);
            beginPeriod();
        }
        if (nowNanos >= nextRetryNanos) {
            // Together with the probes, unless their period is stretched, so that an idle node wakes once for both.
            long period = Timings.nanos(timings.periodMillis());
            nextRetryNanos = Math.max(nextRetryNanos + period, nowNanos + period / 2);
            retryUnavailable();
        }
        members.expireSuspicions();
        duplicateIdResolver.tick(nowNanos);
        if (nowNanos >= nextGossipNanos && !members.dissemination().isEmpty()) {
            nextGossipNanos = nowNanos + Timings.nanos(timings.gossipMillis());
            gossipSender.spread(GOSSIP_FANOUT);
        }
    }

    /** Probes the next member, skipping those with a full probe (one that may end in a suspicion) in flight. */
    private void beginPeriod() {
        NodeId target =
                members.order().next(id -> isProbed(id) && !probes.isProbing(id, /* reachabilityOnly= */ false));
        if (target != null) {
            probes.probe(target, /* reachabilityOnly= */ false, nowNanos);
        }
    }

    /** Tries members again that are down or that this node does not reach. */
    private void retryUnavailable() {
        NodeId doubtful = members.order().randomOf(members.reachability().doubtful(), this::isDoubtful);
        if (doubtful != null) {
            probes.probe(doubtful, /* reachabilityOnly= */ true, nowNanos);
        }
        NodeId away = members.order().randomOf(members.downOrRestarting(), id -> true);
        if (away != null) {
            out.sync(away, /* everything= */ false);
        }
    }

    /** Whether the member is doubtful, may be probed, and no probe of its reachability is in flight yet. */
    private boolean isDoubtful(NodeId id) {
        return members.reachability().doubtful().contains(id)
                && isProbed(id)
                && !probes.isProbing(id, /* reachabilityOnly= */ true);
    }

    /** Whether the member may be probed. One that is still connecting would be suspected for no fault. */
    private boolean isProbed(NodeId id) {
        return members.isAlive(id) && !members.reachability().peer(id).isConnecting(nowNanos);
    }

    /**
     * Forgets nodes that have been down for long, except those that {@code kept} accepts. Does nothing if it was called
     * a moment ago.
     *
     * @return whether any node was forgotten
     */
    public boolean forget(Predicate<NodeId> kept) {
        if (nowNanos < nextForgetNanos) {
            return false;
        }
        nextForgetNanos = nowNanos + QUIET_NANOS;
        List<NodeId> gone = members.forget(kept);
        gone.forEach(probes::forget);
        return !gone.isEmpty();
    }

    /**
     * Changes this node's descriptor.
     *
     * @param urgent whether to inform several members at once
     */
    public void updateLocalDescriptor(MemberDescriptor next, boolean urgent) {
        members.updateLocalDescriptor(next);
        if (urgent) {
            boolean farewell = next.servingState() == MemberDescriptor.ServingState.LEAVING_FOR_RESTART;
            gossipSender.spread(farewell ? FAREWELL_FANOUT : URGENT_FANOUT);
        }
    }

    /** Sets whether another process with this node's id is the member. Then this node does not reclaim the id. */
    public void setYielding(boolean whether) {
        members.setYielding(whether);
    }

    public MemberDescriptor localDescriptor() {
        return members.localDescriptor();
    }

    /** Returns the descriptors of all known members, this node included; a live view. */
    public SortedMap<NodeId, MemberDescriptor> descriptors() {
        return members.membershipTable().descriptors();
    }

    /** Returns the descriptor of a member; null if it is not known. */
    public @Nullable MemberDescriptor descriptor(NodeId id) {
        return members.membershipTable().descriptor(id);
    }

    /** Returns the members that are not {@linkplain #isReachable reachable}, by id. */
    public List<NodeId> unreachable() {
        return members.reachability().unreachable();
    }

    /** A number that grows with each change of the members. */
    public long changes() {
        return members.changes();
    }

    public long membersHash() {
        return members.membershipTable().hash();
    }

    public MemberStatus status(NodeId id) {
        return members.membershipTable().status(id);
    }

    /** Whether the member is known, and neither down nor about to restart. */
    public boolean isAlive(NodeId id) {
        return members.membershipTable().descriptor(id) != null && members.isAlive(id);
    }

    /** Whether the member answers this node itself, as far as known. */
    public boolean isReachable(NodeId id) {
        return !members.reachability().peer(id).isUnreachable();
    }

    /** Returns the nanoseconds since the last message of a member; -1 if this process has never received one. */
    public long silenceNanos(NodeId id) {
        return members.reachability().peer(id).silenceNanos(nowNanos);
    }

    /** Returns how long a member took to answer its last probe; 0 if it has answered none. */
    public long roundTripNanos(NodeId id) {
        return members.reachability().peer(id).roundTripNanos();
    }

    /** Returns up to {@code count} random members that are neither down nor about to restart. */
    public List<NodeId> someAlive(int count) {
        return members.order().sample(count, members::isAlive);
    }

    /**
     * Sends a ping outside failure detection.
     *
     * @param sequence at least 2^62, so that the ack is not taken for that of a probe
     */
    public void ping(NodeId to, long sequence) {
        gossipSender.ping(to, sequence);
    }

    /** Returns everything that this node knows of members, for a sync. */
    public Gossip fullGossip() {
        return gossipSender.fullGossip();
    }

    /** Returns this node's own descriptor and, if there is one, the accusation against {@code to}. */
    public Gossip introduction(@Nullable NodeId to) {
        return gossipSender.introduction(to);
    }

    /** Returns what is known about the process with this {@code bootId} that calls itself {@code from}. */
    public SenderKind senderKind(NodeId from, long bootId) {
        return duplicateIdResolver.senderKind(from, bootId);
    }

    /**
     * Handles the descriptor of a process that may be a member.
     *
     * @return what the process is taken for now
     */
    public SenderKind introduce(MemberDescriptor descriptor) {
        SenderKind senderKind = senderKind(descriptor.id(), descriptor.bootId());
        // Another process with this id is thought to be running. The new one may be its restart or a duplicate, and
        // only a ping to the known address can tell.
        if (senderKind == SenderKind.RIVAL && members.isAlive(descriptor.id())) {
            duplicateIdResolver.rivalSpoke(descriptor.id(), descriptor.bootId(), descriptor, nowNanos);
            return SenderKind.RIVAL;
        }
        return duplicateIdResolver.takePlace(descriptor);
    }

    /**
     * Notes a process that is not admitted yet, and advertises the address of the member with its id. If the member
     * still answers there, this is a copy of its machine. The copy would wait for ever, because the answers to its
     * handshake go to the member, so it is refused now.
     */
    public void checkForCopy(MemberDescriptor descriptor) {
        if (senderKind(descriptor.id(), descriptor.bootId()) == SenderKind.RIVAL && members.isAlive(descriptor.id())) {
            duplicateIdResolver.rivalSpoke(descriptor.id(), descriptor.bootId(), /* descriptor= */ null, nowNanos);
        }
    }

    /** Handles the gossip in a message of a member. */
    public void handleGossip(NodeId from, Gossip gossip) {
        members.reachability().peer(from).recordMessage(nowNanos);
        boolean wasDown = members.membershipTable().status(from) == MemberStatus.DOWN;
        // A sender that is down, or was a moment ago, may have been cut off, so its accusations are ignored.
        boolean isCredible = members.reachability().peer(from).isCredible(nowNanos);
        for (Rumour rumour : gossip.rumours()) {
            // An accusation against this node always counts, because this node can refute it.
            if (isCredible
                    || rumour instanceof Rumour.Alive
                    || rumour.member().equals(localDescriptor().id())) {
                members.learn(rumour);
            }
        }
        // A peer that this node could not reach is talking again. That proves only one direction, so test the other
        // now.
        if (isDoubtful(from)) {
            probes.probe(from, /* reachabilityOnly= */ true, nowNanos);
        }
        if (wasDown && members.membershipTable().status(from) == MemberStatus.DOWN) {
            // A member that counts as down is talking, and has not refuted that, so it has not heard the accusation.
            // The sync carries it.
            out.sync(from, /* everything= */ false);
        } else if (gossip.membersHash() != membersHash()
                && nowNanos >= nextExchangeNanos
                && nowNanos - members.changedNanos() >= QUIET_NANOS) {
            // The member tables differ although no rumour has changed ours for a while, so one was lost: exchange them
            // whole. Only such a sync restarts the timer. If messages with an equal digest restarted it, two halves of
            // a cluster that each agree internally would put off their sync for ever.
            nextExchangeNanos = nowNanos + Timings.nanos(timings.exchangeMillis());
            out.sync(from, /* everything= */ true);
        }
    }

    /** Handles a message of the membership protocol. */
    public void receive(NodeId from, Message.Control message, Gossip gossip) {
        switch (senderKind(from, gossip.bootId())) {
            case MEMBER -> handleGossip(from, gossip);
            case UNKNOWN -> out.sync(from, /* everything= */ false);
            // A rival's rumours are ignored and its pings get no ack, because it may be a duplicate. Only its answer to
            // the ping that decides that matters.
            case RIVAL -> {
                boolean answers = message instanceof Message.Ack ack
                        && duplicateIdResolver.answered(from, gossip.bootId(), ack.sequence());
                if (!answers) {
                    duplicateIdResolver.rivalSpoke(from, gossip.bootId(), /* descriptor= */ null, nowNanos);
                }
                return;
            }
        }
        switch (message) {
            case Message.Ping ping -> gossipSender.ack(from, ping.sequence());
            case Message.PingRequest asked -> probes.handleRequest(from, asked.sequence(), asked.target(), nowNanos);
            case Message.Nack nack -> probes.nacked(from, nack.sequence());
            case Message.Ack ack -> {
                duplicateIdResolver.answered(from, gossip.bootId(), ack.sequence());
                probes.acked(from, ack.sequence(), nowNanos);
            }
            case Message.Rumours ignored -> {}
            case Message.Sync ignored -> {}
            case Message.CataloguePage ignored -> {}
            case Message.DiskEpochs ignored -> {}
            case Message.Refusal ignored -> {}
            case Message.Clock ignored -> {}
            case Message.PodPoll ignored -> {}
            case Message.StoragePoll ignored -> {}
            case Message.VersionReport ignored -> {}
            case Message.EvictionPoll ignored -> {}
            case Message.FatalError ignored -> {}
        }
    }

    /**
     * Handles a message that could not be sent. Unlike a missing answer, that is evidence at once. A failed sync is
     * not, because its receiver may have just introduced itself and have no connection yet: {@link Discovery} repeats
     * it. The other ignored failures are left to the regular probes.
     */
    public void undeliverable(NodeId to, Message.Control message) {
        switch (message) {
            case Message.Ping ping -> {
                duplicateIdResolver.undeliverable(to, ping.sequence());
                probes.undeliverable(to, ping.sequence());
            }
            case Message.PingRequest asked -> probes.undeliverable(to, asked.sequence());
            case Message.Ack ignored -> handleSendFailure(to);
            case Message.Nack ignored -> handleSendFailure(to);
            case Message.Rumours ignored -> handleSendFailure(to);
            case Message.CataloguePage ignored -> handleSendFailure(to);
            case Message.Sync ignored -> {}
            case Message.DiskEpochs ignored -> {}
            case Message.Refusal ignored -> {}
            case Message.Clock ignored -> {}
            case Message.PodPoll ignored -> {}
            case Message.StoragePoll ignored -> {}
            case Message.VersionReport ignored -> {}
            case Message.EvictionPoll ignored -> {}
            case Message.FatalError ignored -> {}
        }
    }

    /** Probes a member at once to which a message could not be sent, unless that is known or being probed already. */
    private void handleSendFailure(NodeId id) {
        boolean fresh = !members.reachability().peer(id).isUnreachable()
                && !probes.isProbing(id, /* reachabilityOnly= */ false);
        if (fresh && members.membershipTable().descriptor(id) != null && isProbed(id)) {
            members.reachability().recordSendFailure(id);
            probes.probe(id, /* reachabilityOnly= */ false, nowNanos);
        }
    }
}
