package dev.gramme.sim.mutants;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import java.util.function.Function;

/** Nodes that break a rule about changes of N. */
final class PlacementMutants {
    private PlacementMutants() {}

    /** During a change of N, a strict put asks both sets of owners for the majority of only one of the rings. */
    static final class UsesOneW extends SiteMutants.WithViews {
        private final Function<Topology, Ring> ring;

        UsesOneW(Function<Topology, Ring> ring) {
            this.ring = ring;
        }

        @Override
        public Event event(NodeId self, Event event) {
            ClusterView view = views.get(self);
            if (view != null
                    && event instanceof DataEvent.Put(long request, PutCommand put)
                    && put.options().strict()
                    && put.options().w() == 0) {
                int w = ring.apply(view.topology()).majority();
                return new DataEvent.Put(
                        request,
                        put.withOptions(RequestOptions.STRICT
                                .withW(w)
                                .withTimeoutMillis(put.options().timeoutMillis())));
            }
            return super.event(self, event);
        }
    }

    /** An owner takes the accepted states of strong keys from its sources, but not their later promises. */
    static final class CopiesNoPromises implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (!(event instanceof DataEvent.Received(NodeId from, Message.StatesPage page))) {
                return event;
            }
            List<Message.KeyState> entries = page.entries().stream()
                    .map(entry -> new Message.KeyState(entry.key(), entry.digest(), withoutPromise(entry.state())))
                    .toList();
            return new DataEvent.Received(
                    from,
                    new Message.StatesPage(
                            page.id(), page.status(), entries, page.complete(), page.fence(), page.purgedFence()));
        }

        private static VersionSet withoutPromise(VersionSet state) {
            return state.register() instanceof Register held && !held.isAtRest()
                    ? Register.proposed(
                            held.accepted(), state.siblings().getFirst(), held.requests(), held.lock(), held.changes())
                    : state;
        }
    }
}
