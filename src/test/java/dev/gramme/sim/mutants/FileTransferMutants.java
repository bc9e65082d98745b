package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;

/** Mutants that break the rules of file transfers. */
final class FileTransferMutants {
    private FileTransferMutants() {}

    /** A transferred file replaces the writes that have arrived meanwhile. */
    static final class InstallsOnTop implements Tampering {
        @Override
        public boolean installsCopiesOnTop() {
            return true;
        }
    }

    /** A new owner relies on the transferred file, and does not fetch what that lacks or what its own writes hide. */
    static final class SkipsComparison implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.Received(NodeId from, Message.PullPartition pull)
                    && !pull.knownLeaves().isEmpty()) {
                return new DataEvent.Received(
                        from, new Message.PullKeys(pull.id(), pull.partition(), pull.proposal(), List.of()));
            }
            return event;
        }
    }
}
