package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the other members of the cluster. It contacts configured members, and those known from before, until they have
 * introduced themselves. It contacts seeds until any member has answered.
 *
 * <p>Now and then it contacts a seed again, so that two halves of a cluster that have forgotten each other meet again.
 *
 * <p>To contact a node is to send it a sync, in which this node introduces itself and asks for the same in return.
 */
public final class Discovery {
    /** The most seeds that are used. One name may stand for many nodes. */
    public static final int MAX_SEEDS = 64;

    /** After this time without an answer from any seed, {@link #seedProblem} reports it. */
    static final long SILENT_NANOS = 3_000_000_000L;

    private static final long SEED_RETRY_NANOS = 60_000_000_000L;
    private static final int SEEDS_AT_ONCE = 3;
    /** How many members are contacted right after the start. Later it is {@link #MEMBERS_AT_ONCE} in each period. */
    private static final int MEMBERS_AT_FIRST = 16;
    /** A member that has taken so many syncs without an answer counts as silent: see {@link #isUnanswered}. */
    private static final int MAX_UNANSWERED = 12;

    private static final int MEMBERS_AT_ONCE = 4;

    /**
     * A member that has just introduced itself may not be connected yet, so a sync that could not be sent is repeated
     * after this time.
     */
    private static final long RETRY_NANOS = 100_000_000L;

    private static final int MAX_RETRIES = 30;

    /** @param atNanos when to send the sync again; {@code Long.MAX_VALUE} once that is done */
    private record Retry(int tries, long atNanos) {}

    private final Swim swim;
    private final MembershipEffects out;
    private final SortedMap<NodeId, String> bridges;
    private final SortedMap<NodeId, String> formerAddresses;
    /** By member, the syncs sent since it was last heard or a message to it could not be sent. */
    private final SortedMap<NodeId, Integer> unanswered = new TreeMap<>();

    private final SortedMap<NodeId, Retry> retries = new TreeMap<>();
    private final long periodNanos;
    private List<String> seeds = List.of();
    private long seedsSinceNanos;
    private boolean isJoining;
    private boolean contactReachedSelf;
    private boolean hasHeardAnyMember;
    private boolean hasContactedMembers;
    private long nextMembersNanos;
    private long nextSeedsNanos;
    private int nextMember;
    private int nextSeed;

    /**
     * @param bridges addresses (host:port) of members that are configured or known from before, by id, without this
     *     node
     * @param formerAddresses the last known addresses of members that are now configured with another one; either may
     *     be right
     */
    public Discovery(
            Swim swim,
            SortedMap<NodeId, String> bridges,
            SortedMap<NodeId, String> formerAddresses,
            Timings timings,
            MembershipEffects out,
            long nowNanos) {
        this.swim = swim;
        this.out = out;
        this.bridges = new TreeMap<>(bridges);
        this.formerAddresses = Collections.unmodifiableSortedMap(new TreeMap<>(formerAddresses));
        periodNanos = Timings.nanos(timings.periodMillis());
        nextMembersNanos = nowNanos;
        nextSeedsNanos = nowNanos;
    }

    /** Looks only for these members from now on. The others may have left permanently. */
    public void retain(Collection<NodeId> members) {
        bridges.keySet().retainAll(members);
    }

    /** Replaces the seeds. */
    public void seeds(List<String> addresses, long nowNanos) {
        List<String> valid = addresses.stream()
                .filter(CompatibilityCheck::isAddress)
                .distinct()
                .limit(MAX_SEEDS)
                .toList();
        if (!valid.equals(seeds)) {
            seeds = valid;
            restartSeeds(nowNanos);
        }
    }

    /**
     * Starts or ends the search for a cluster to join. During the search, the seeds are contacted as often as by a node
     * that knows no member.
     */
    public void setJoining(boolean joining, long nowNanos) {
        isJoining = joining;
        if (joining) {
            restartSeeds(nowNanos);
        }
    }

    private void restartSeeds(long nowNanos) {
        seedsSinceNanos = nowNanos;
        contactReachedSelf = false;
        nextSeedsNanos = nowNanos;
        nextSeed = 0;
    }

    /** Notes that a message to a seed has come back to this node. */
    public void contactReachedSelf() {
        contactReachedSelf = true;
    }

    public boolean hasReachedSelf() {
        return contactReachedSelf;
    }

    /** Notes a message from another member. */
    public void memberHeard(NodeId from) {
        hasHeardAnyMember = true;
        unanswered.remove(from);
        retries.remove(from);
    }

    /** Retries a sync that could not be sent. */
    public void undeliverable(NodeId to, long nowNanos) {
        // The member is down or cut off, which explains its silence. It is no sign that its answers go astray.
        unanswered.remove(to);
        if (swim.isAlive(to)) {
            Retry before = retries.getOrDefault(to, new Retry(/* tries= */ 0, nowNanos));
            if (before.tries() < MAX_RETRIES && retries.size() < Members.MAX_MEMBERS) {
                retries.put(to, new Retry(before.tries() + 1, nowNanos + RETRY_NANOS));
            }
        }
    }

    /** When the next {@link #tick} is due. */
    public long dueNanos() {
        long due = seeds.isEmpty() ? Long.MAX_VALUE : nextSeedsNanos;
        if (bridges.keySet().stream().anyMatch(id -> swim.descriptor(id) == null)) {
            due = Math.min(due, nextMembersNanos);
        }
        for (Retry retry : retries.values()) {
            due = Math.min(due, retry.atNanos());
        }
        return due;
    }

    public void tick(long nowNanos) {
        if (nowNanos >= nextMembersNanos) {
            nextMembersNanos = nowNanos + periodNanos;
            contactMembers();
        }
        if (nowNanos >= nextSeedsNanos && !seeds.isEmpty()) {
            boolean alone = isJoining || swim.someAlive(1).isEmpty();
            nextSeedsNanos = nowNanos + (alone ? 2 * periodNanos : SEED_RETRY_NANOS);
            contactSeeds(alone ? SEEDS_AT_ONCE : 1);
        }
        resend(nowNanos);
    }

    private void contactMembers() {
        List<NodeId> unknown = bridges.keySet().stream()
                .filter(id -> !swim.descriptors().containsKey(id))
                .toList();
        int count = Math.min(unknown.size(), hasContactedMembers ? MEMBERS_AT_ONCE : MEMBERS_AT_FIRST);
        hasContactedMembers = true;
        for (int i = 0; i < count; i++) {
            NodeId id = unknown.get(nextMember++ % unknown.size());
            unanswered.merge(id, 1, Integer::sum);
            out.sync(id, /* everything= */ false);
            String before = formerAddresses.get(id);
            if (before != null) {
                out.contact(before, /* everything= */ false);
            }
        }
    }

    private void contactSeeds(int count) {
        for (int i = 0; i < Math.min(count, seeds.size()); i++) {
            out.contact(seeds.get(nextSeed++ % seeds.size()), /* everything= */ false);
        }
    }

    private void resend(long nowNanos) {
        retries.keySet().removeIf(id -> !swim.descriptors().containsKey(id));
        new TreeMap<>(retries).forEach((id, retry) -> {
            if (nowNanos >= retry.atNanos()) {
                // If this one can't be sent either, undeliverable() schedules the next try.
                retries.put(id, new Retry(retry.tries(), Long.MAX_VALUE));
                out.sync(id, /* everything= */ false);
            }
        });
    }

    /**
     * Returns the addresses of the other members: those that the members gave themselves, otherwise the configured or
     * last known ones.
     */
    public SortedMap<NodeId, String> addresses() {
        SortedMap<NodeId, String> addresses = new TreeMap<>(bridges);
        swim.descriptors().forEach((id, descriptor) -> addresses.put(id, descriptor.bridge()));
        addresses.remove(swim.localDescriptor().id());
        return addresses;
    }

    /**
     * Whether most configured members accept messages of this node, and none has ever answered. Then their answers
     * probably go to a wrong address, or to another process with the id of this node. A few messages without an answer
     * mean nothing, because connections take a moment.
     */
    public boolean isUnanswered() {
        long silentMembers = unanswered.values().stream()
                .filter(count -> count >= MAX_UNANSWERED)
                .count();
        return !hasHeardAnyMember && 2 * silentMembers > bridges.size();
    }

    /** Describes for the operator what is wrong with the seeds; empty if nothing is, or if it is too early to tell. */
    public String seedProblem(long nowNanos) {
        boolean early = nowNanos - seedsSinceNanos < SILENT_NANOS;
        if (seeds.isEmpty() || hasHeardAnyMember || early) {
            return "";
        }
        if (contactReachedSelf) {
            return "the seeds " + seeds + " lead to this node itself, and to no other: name a member of the cluster";
        }
        return "none of the seeds " + seeds
                + " has answered: are these the bridge addresses of running members, and reachable from here?";
    }
}
