package dev.gramme.protocol.message.cluster;

import dev.gramme.model.ring.NodeId;

/** One piece of news about a member. Rumours spread as part of the {@link Gossip} on other messages, as in SWIM. */
public sealed interface Rumour {
    NodeId member();

    /** The member's incarnation: a number that only the member raises, to override earlier rumours about it. */
    long incarnation();

    /** The member's own descriptor (SWIM: "alive"). */
    record Alive(MemberDescriptor descriptor) implements Rumour {
        @Override
        public NodeId member() {
            return descriptor.id();
        }

        @Override
        public long incarnation() {
            return descriptor.incarnation();
        }
    }

    /**
     * An accusation: another member says that the member does not answer. It holds until the member itself says, with a
     * higher incarnation, that it is alive.
     *
     * @param down whether the member failed to refute that in time (SWIM: "confirm"); otherwise it is only suspected
     * @param accuser the member that found out. Accusations by different members confirm each other
     */
    record Accused(NodeId member, long incarnation, boolean down, NodeId accuser) implements Rumour {}
}
