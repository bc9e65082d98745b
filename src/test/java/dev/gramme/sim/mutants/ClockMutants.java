package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import java.util.HashMap;
import java.util.Map;

/** Mutants that get the time of day wrong. */
public final class ClockMutants {
    private ClockMutants() {}

    public static final class FollowsOwnClock implements Tampering {
        @Override
        public Now time(Now machine, Now corrected) {
            return machine;
        }
    }

    /** A node takes its clock for confirmed from its start on. */
    public static final class TrustsUncheckedClock implements Tampering {
        @Override
        public Now time(Now machine, Now corrected) {
            return corrected.isConfirmed() ? corrected : machine;
        }
    }

    /** A node follows a jump forward until other members contradict it. */
    public static final class FollowsJumpsAtFirst implements Tampering {
        @Override
        public Now time(Now machine, Now corrected) {
            return new Now(corrected.nanos(), corrected.latestMillis(), corrected.latestMillis(), corrected.trust());
        }
    }

    /** A node keeps its first confirmed time, even if all clocks are set. */
    static final class ComparesClocksOnce implements Tampering {
        private final Map<NodeId, SimNode> nodes = new HashMap<>();

        @Override
        public void started(SimNode node) {
            nodes.put(node.id(), node);
        }

        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.Received(NodeId from, Message.ClockReply reply)
                            && nodes.get(self).now().isConfirmed()
                    ? new ControlEvent.Tick()
                    : event;
        }
    }
}
