package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.MemberRecord;
import java.util.ArrayList;
import java.util.List;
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
 */
final class DuplicateIdResolver {
    /** After this many pings without an answer, each lasting {@link Timings#probeMillis}, nobody is there. */
    private static final int MAX_TRIES = 3;

    /** Carries out what the resolver decides. */
    interface Outcome {
        /** Pings the member at its known address, and returns the sequence number of the ping. */
        long pingMember(NodeId id);

        /** Makes this process the member. */
        void acceptRival(MemberRecord rival);

        /** Asks for the record of a process that answers at the member's address, but whose record has not arrived. */
        void requestRecord(NodeId id);

        /** Tells the process that its id is taken. */
        void refuseRival(NodeId id, long rival);
    }

    private static final class Dispute {
        final long rival;

        @Nullable
        MemberRecord record;

        long sequence;
        long pingedNanos;
        int tries = 1;
        boolean undelivered;

        Dispute(long rival) {
            this.rival = rival;
        }
    }

    private final SortedMap<NodeId, Dispute> disputes = new TreeMap<>();
    private final long timeoutNanos;
    private final Outcome outcome;

    DuplicateIdResolver(Timings timings, Outcome outcome) {
        this.timeoutNanos = Timings.nanos(timings.probeMillis());
        this.outcome = outcome;
    }

    /**
     * Notes a message of a process that uses the id of a member, and is not that member as far as this node knows.
     *
     * @param rival the run id of the process
     * @param record the record of the process; null if it has not arrived yet
     */
    void rivalSpoke(NodeId id, long rival, @Nullable MemberRecord record, long nowNanos) {
        Dispute dispute = disputes.get(id);
        if (dispute == null || dispute.rival != rival) {
            dispute = new Dispute(rival);
            disputes.put(id, dispute);
            dispute.sequence = outcome.pingMember(id);
            dispute.pingedNanos = nowNanos;
        }
        dispute.record = record == null ? dispute.record : record;
    }

    /** Handles the answer to a ping. Returns false if the ping was not sent by this resolver. */
    boolean answered(NodeId from, long runId, long sequence) {
        Dispute dispute = disputes.get(from);
        if (dispute == null || dispute.sequence != sequence) {
            return false;
        }
        disputes.remove(from);
        if (runId != dispute.rival) {
            outcome.refuseRival(from, dispute.rival);
        } else if (dispute.record != null) {
            outcome.acceptRival(dispute.record);
        } else {
            outcome.requestRecord(from);
        }
        return true;
    }

    void undeliverable(NodeId to, long sequence) {
        Dispute dispute = disputes.get(to);
        if (dispute != null && dispute.sequence == sequence) {
            dispute.undelivered = true;
        }
    }

    void tick(long nowNanos) {
        List<NodeId> due = new ArrayList<>();
        disputes.forEach((id, dispute) -> {
            if (nowNanos - dispute.pingedNanos >= (dispute.undelivered ? timeoutNanos / 2 : timeoutNanos)) {
                due.add(id);
            }
        });
        for (NodeId id : due) {
            Dispute dispute = disputes.get(id);
            if (dispute != null) {
                pingAgain(id, dispute, nowNanos);
            }
        }
    }

    private void pingAgain(NodeId id, Dispute dispute, long nowNanos) {
        if (dispute.tries < MAX_TRIES) {
            dispute.tries++;
            dispute.undelivered = false;
            dispute.sequence = outcome.pingMember(id);
            dispute.pingedNanos = nowNanos;
            return;
        }
        disputes.remove(id);
        if (dispute.record != null) {
            outcome.acceptRival(dispute.record);
        }
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        disputes.values().forEach(dispute -> dispute.pingedNanos += nanos);
    }
}
