package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds and sends the messages of {@link Swim}. Each carries some rumours, and hashes of this node's ring, catalogue
 * and member table. A receiver whose hashes differ begins a sync.
 */
final class GossipSender {
    private final Members members;
    private final MembershipEffects out;
    private final boolean informsSuspects;
    private long ringHash;
    private long bucketsHash;

    /**
     * @param informsSuspects whether every message to a suspect tells it about the suspicion (Lifeguard's buddy system)
     */
    GossipSender(Members members, MembershipEffects out, boolean informsSuspects) {
        this.members = members;
        this.out = out;
        this.informsSuspects = informsSuspects;
    }

    void setTableHashes(long ring, long buckets) {
        ringHash = ring;
        bucketsHash = buckets;
    }

    /** Sends fresh rumours to a few random members. */
    void spread(int fanout) {
        for (NodeId id : members.order().sample(fanout, members::isAlive)) {
            out.send(id, new Message.Rumours(gossipFor(id)));
        }
    }

    /** Returns everything that this node knows of members, for a sync. */
    Gossip fullGossip() {
        return gossip(members.membershipTable().allRumours());
    }

    /**
     * Returns this node's own descriptor and, if there is one, the accusation against {@code to}, so that it can refute
     * that.
     */
    Gossip introduction(@Nullable NodeId to) {
        List<Rumour> rumours = new ArrayList<>();
        rumours.add(new Rumour.Alive(members.localDescriptor()));
        Rumour accusation = to == null ? null : members.membershipTable().accusation(to);
        if (accusation != null) {
            rumours.add(accusation);
        }
        return gossip(rumours);
    }

    private Gossip gossipFor(NodeId to) {
        List<Rumour> rumours =
                members.dissemination().take(members.membershipTable().size());
        Rumour accusation = informsSuspects ? members.membershipTable().accusation(to) : null;
        if (accusation != null && !rumours.contains(accusation)) {
            rumours = new ArrayList<>(rumours);
            rumours.add(accusation);
        }
        return gossip(rumours);
    }

    private Gossip gossip(List<Rumour> rumours) {
        long bootId = members.localDescriptor().bootId();
        return new Gossip(
                bootId, ringHash, bucketsHash, members.membershipTable().hash(), rumours);
    }

    void ping(NodeId to, long sequence) {
        out.send(to, new Message.Ping(sequence, gossipFor(to)));
    }

    /** Sends a ping with this node's own descriptor, to a node that may not know this one. */
    void pingUnknown(NodeId to, long sequence) {
        out.send(to, new Message.Ping(sequence, introduction(to)));
    }

    void pingRequest(NodeId to, long sequence, NodeId target) {
        out.send(to, new Message.PingRequest(sequence, target, gossipFor(to)));
    }

    void ack(NodeId to, long sequence) {
        out.send(to, new Message.Ack(sequence, gossipFor(to)));
    }

    void nack(NodeId to, long sequence) {
        out.send(to, new Message.Nack(sequence, gossipFor(to)));
    }
}
