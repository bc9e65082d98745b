package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.MemberRecord;
import dev.gramme.protocol.message.Rumour;

/** Knows which process is which member, and lets another process with the same id take its place or refuses it. */
final class MemberProcesses implements DuplicateIdResolver.Outcome {
    private final Members members;
    private final DirectProbes directProbes;
    private final GossipSender gossipSender;
    private final MembershipEffects out;

    MemberProcesses(Members members, DirectProbes directProbes, GossipSender gossipSender, MembershipEffects out) {
        this.members = members;
        this.directProbes = directProbes;
        this.gossipSender = gossipSender;
        this.out = out;
    }

    /** Returns what is known about the process with run id {@code runId} that calls itself {@code from}. */
    SenderKind senderKind(NodeId from, long runId) {
        MemberRecord record = members.membershipTable().record(from);
        if (record == null) {
            return SenderKind.UNKNOWN;
        }
        return record.runId() == runId ? SenderKind.MEMBER : SenderKind.RIVAL;
    }

    /**
     * Makes a process the member, because nobody else answers as that member any more. If its clock is behind that of
     * the earlier process, its incarnation is too low. Then it is sent the earlier record, to choose a higher one. The
     * message goes to its current address, because the known one is out of date.
     */
    SenderKind takePlace(MemberRecord record) {
        members.readmit(record.id());
        members.learn(new Rumour.Alive(record));
        SenderKind senderKind = senderKind(record.id(), record.runId());
        if (senderKind == SenderKind.RIVAL) {
            out.contact(record.bridge(), true);
        }
        return senderKind;
    }

    @Override
    public long pingMember(NodeId id) {
        long sequence = directProbes.nextSequence();
        gossipSender.pingUnknown(id, sequence);
        return sequence;
    }

    @Override
    public void acceptRival(MemberRecord rival) {
        if (takePlace(rival) == SenderKind.MEMBER) {
            out.exchange(rival.id(), true);
        }
    }

    @Override
    public void requestRecord(NodeId id) {
        out.exchange(id, false);
    }

    @Override
    public void refuseRival(NodeId id, long rival) {
        out.refuse(id, rival, Swim.ALREADY_RUNNING);
    }
}
