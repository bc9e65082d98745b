package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of two processes with the same id is the member: the one that answers at the member's known address.
 * Three cases end differently, and no clock is needed to tell them apart:
 *
 * <ul>
 *   <li>A process that was restarted at the same address answers its own ping, and is accepted.
 *   <li>A process that was restarted elsewhere finds that nobody answers at its former address, and takes the place of
 *       the earlier one.
 *   <li>A second process, started by mistake, is refused, because the first one answers.
 * </ul>
 *
 * <p>A <em>rival</em> is a process that uses a member's id with another boot id than the known one. A <em>conflict</em>
 * lasts while the known address is being pinged.
 */
final class DuplicateIdResolver {
    /** After this many pings without an answer, each lasting {@link Timings#probeMillis}, nobody is there. */
    private static final int MAX_TRIES = 3;

    private static final class IdConflict {
        final long rival;

        @Nullable
        MemberDescriptor descriptor;

        long sequence;
        long pingedNanos;
        int tries = 1;
        boolean undelivered;

        IdConflict(long rival) {
            this.rival = rival;
        }
    }

    private final SortedMap<NodeId, IdConflict> conflicts = new TreeMap<>();
    private final long timeoutNanos;
    private final Members members;
    private final MemberProbes probes;
    private final GossipSender gossipSender;
    private final MembershipEffects out;

    DuplicateIdResolver(
            Timings timings, Members members, MemberProbes probes, GossipSender gossipSender, MembershipEffects out) {
        this.timeoutNanos = Timings.nanos(timings.probeMillis());
        this.members = members;
        this.probes = probes;
        this.gossipSender = gossipSender;
        this.out = out;
    }

    /** Returns what is known about the process with this {@code bootId} that calls itself {@code from}. */
    SenderKind senderKind(NodeId from, long bootId) {
        MemberDescriptor descriptor = members.membershipTable().descriptor(from);
        if (descriptor == null) {
            return SenderKind.UNKNOWN;
        }
        return descriptor.bootId() == bootId ? SenderKind.MEMBER : SenderKind.RIVAL;
    }

    /**
     * Makes a process the member, because nobody else answers as that member any more. Returns MEMBER if that has
     * worked.
     *
     * <p>Of two descriptors, the one with the higher incarnation holds, and an incarnation starts at the process's
     * wall-clock time. So the new descriptor loses if its clock is behind that of the earlier process. The process then
     * stays a RIVAL, and is sent the earlier descriptor, to choose a higher incarnation. The message goes to its
     * current address, because the known one is out of date.
     */
    SenderKind takePlace(MemberDescriptor descriptor) {
        members.readmit(descriptor.id());
        members.learn(new Rumour.Alive(descriptor));
        SenderKind senderKind = senderKind(descriptor.id(), descriptor.bootId());
        if (senderKind == SenderKind.RIVAL) {
            out.contact(descriptor.bridge(), /* everything= */ true);
        }
        return senderKind;
    }

    /**
     * Notes a message of a process that uses the id of a member, and is not that member as far as this node knows.
     *
     * @param rival the boot id of the process
     * @param descriptor the descriptor of the process; null if it has not arrived yet
     */
    void rivalSpoke(NodeId id, long rival, @Nullable MemberDescriptor descriptor, long nowNanos) {
        IdConflict conflict = conflicts.get(id);
        if (conflict == null || conflict.rival != rival) {
            conflict = new IdConflict(rival);
            conflicts.put(id, conflict);
            ping(id, conflict, nowNanos);
        }
        conflict.descriptor = descriptor == null ? conflict.descriptor : descriptor;
    }

    /** Handles the answer to a ping. Returns false if the ping was not sent by this resolver. */
    boolean answered(NodeId from, long bootId, long sequence) {
        IdConflict conflict = conflicts.get(from);
        if (conflict == null || conflict.sequence != sequence) {
            return false;
        }
        conflicts.remove(from);
        if (bootId != conflict.rival) {
            out.refuseDuplicate(from, conflict.rival, conflict.descriptor);
        } else if (conflict.descriptor != null) {
            acceptRival(conflict.descriptor);
        } else {
            // The rival answers at the member's address, but its descriptor has not arrived.
            out.sync(from, /* everything= */ false);
        }
        return true;
    }

    void undeliverable(NodeId to, long sequence) {
        IdConflict conflict = conflicts.get(to);
        if (conflict != null && conflict.sequence == sequence) {
            conflict.undelivered = true;
        }
    }

    void tick(long nowNanos) {
        new TreeMap<>(conflicts).forEach((id, conflict) -> {
            // A ping that could not be sent will get no answer, so the next try comes sooner.
            if (nowNanos - conflict.pingedNanos >= (conflict.undelivered ? timeoutNanos / 2 : timeoutNanos)) {
                pingAgain(id, conflict, nowNanos);
            }
        });
    }

    private void pingAgain(NodeId id, IdConflict conflict, long nowNanos) {
        if (conflict.tries < MAX_TRIES) {
            conflict.tries++;
            conflict.undelivered = false;
            ping(id, conflict, nowNanos);
            return;
        }
        conflicts.remove(id);
        if (conflict.descriptor != null) {
            acceptRival(conflict.descriptor);
        }
    }

    /** Pings the member at its known address. */
    private void ping(NodeId id, IdConflict conflict, long nowNanos) {
        conflict.sequence = probes.nextSequence();
        conflict.pingedNanos = nowNanos;
        gossipSender.pingUnknown(id, conflict.sequence);
    }

    private void acceptRival(MemberDescriptor rival) {
        if (takePlace(rival) == SenderKind.MEMBER) {
            out.sync(rival.id(), /* everything= */ true);
        }
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        conflicts.values().forEach(conflict -> conflict.pingedNanos += nanos);
    }
}
