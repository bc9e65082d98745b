package dev.gramme.runtime.log;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jboss.logging.Logger;

/** Logs each change of the ring, and of another member's state, once. Not thread-safe. */
public final class ClusterLog {
    private static final Logger LOG = Logger.getLogger("gramme");

    private enum State {
        UP,
        READ_ONLY,
        SUSPECT,
        RESTARTING,
        DOWN
    }

    private final NodeId self;
    /**
     * The last logged state of each member that has been up since this node started. A starting node considers all
     * others down, and that is not worth logging.
     */
    private final Map<NodeId, State> logged = new HashMap<>();

    private Topology topology;

    public ClusterLog(NodeId self, Topology topology) {
        this.self = self;
        this.topology = topology;
    }

    public void update(Topology now, List<MemberState> members) {
        logRing(topology, now);
        topology = now;
        Set<NodeId> inRing = now.requiredMembers();
        logged.keySet().retainAll(inRing);
        for (MemberState member : members) {
            if (inRing.contains(member.id()) && !member.id().equals(self)) {
                logMember(member.id(), stateOf(member));
            }
        }
    }

    private static void logRing(Topology before, Topology now) {
        Ring settled = now.settled();
        if (settled.version() != before.settled().version()) {
            LOG.infof(
                    "ring %d is settled, with the members %s",
                    settled.version(), settled.members().keySet());
            before.settled().members().keySet().stream()
                    .filter(member -> !settled.members().containsKey(member))
                    .forEach(member -> LOG.infof(
                            "member %s %s", member, settled.isEvicted(member) ? "is evicted" : "has left the ring"));
        } else if (before.target() != null && now.target() == null) {
            LOG.info("the ring change was withdrawn");
        }
        Ring target = now.target();
        if (target != null && !Objects.equals(target, before.target())) {
            LOG.infof("the change to ring %d has started", target.version());
        }
    }

    private static State stateOf(MemberState member) {
        if (member.servingState() == MemberDescriptor.ServingState.LEAVING_FOR_RESTART) {
            return State.RESTARTING;
        }
        return switch (member.liveness()) {
            case UP -> member.writable() ? State.UP : State.READ_ONLY;
            case SUSPECT -> State.SUSPECT;
            case DOWN -> State.DOWN;
        };
    }

    private void logMember(NodeId member, State state) {
        State before = logged.get(member);
        boolean isUp = state == State.UP || state == State.READ_ONLY;
        // Others may vouch for a member that was down, but it is back only when it answers this node.
        if (state == before || (!isUp && (before == null || before == State.DOWN))) {
            return;
        }
        logged.put(member, state);
        switch (state) {
            case UP -> LOG.infof("member %s is %s", member, before == null ? "up" : "back");
            case READ_ONLY -> LOG.warnf("member %s can't write to its disk; other nodes take its writes", member);
            case SUSPECT -> LOG.warnf("member %s is not responding; requests avoid it", member);
            case RESTARTING -> LOG.infof("member %s is restarting", member);
            case DOWN -> LOG.warnf("member %s is down", member);
        }
    }
}
