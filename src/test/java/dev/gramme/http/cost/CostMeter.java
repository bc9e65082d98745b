package dev.gramme.http.cost;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.sim.cluster.Tampering;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Adds up what the nodes of a simulated cluster send and read, apart from gossip and anti-entropy. */
final class CostMeter implements Tampering {
    private final AtomicReference<Cost> total = new AtomicReference<>(Cost.NONE);

    /** Returns the cost since the last call. */
    Cost take() {
        return total.getAndSet(Cost.NONE);
    }

    @Override
    public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof DataEffect.Send send
                    && !(send.message() instanceof RepairRequest || send.message() instanceof TreeReply)) {
                total.accumulateAndGet(
                        new Cost(1, MessageCodec.encode(send.message()).size(), 0), Cost::plus);
            }
        }
        return effects;
    }

    @Override
    public ReplicaStore store(NodeId self, ReplicaStore store) {
        return (ReplicaStore) Proxy.newProxyInstance(
                ReplicaStore.class.getClassLoader(),
                new Class<?>[] {ReplicaStore.class},
                (proxy, method, arguments) -> {
                    Object result = method.invoke(store, arguments);
                    total.accumulateAndGet(new Cost(0, 0, entriesIn(result)), Cost::plus);
                    return result;
                });
    }

    private static int entriesIn(Object result) {
        return switch (result) {
            case VersionSet state -> 1;
            case KeyPage page -> Math.max(1, page.keys().size());
            case BucketPage page -> Math.max(1, page.buckets().size());
            case ReplicaStore.Page page -> Math.max(1, page.entries().size());
            case null, default -> 0;
        };
    }
}
