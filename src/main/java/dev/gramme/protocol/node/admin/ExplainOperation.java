package dev.gramme.protocol.node.admin;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.LocalReplica;
import dev.gramme.protocol.core.ReadResult;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.node.Effect;
import dev.gramme.protocol.node.PlaneEffects;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Explains keys: asks the owners and the next members clockwise what they hold, and waits for their answers for at most
 * a second.
 */
public final class ExplainOperation {
    /** Owners and possible fallbacks that are asked for one key. */
    static final int MAX_ASKED = 16;

    static final int MAX_UNDER_WAY = 64;
    static final long TIMEOUT_NANOS = 1_000_000_000;

    private static final class PendingExplanation {
        final long request;
        final Key key;
        final int partition;
        final long deadlineNanos;
        /** In the order of the preference list. */
        final Map<NodeId, Explanation.Replica> replicas = new LinkedHashMap<>();

        int waiting;

        PendingExplanation(long request, Key key, int partition, long deadlineNanos) {
            this.request = request;
            this.key = key;
            this.partition = partition;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final NodeId self;
    private final LocalReplica local;
    private final Map<Long, PendingExplanation> pendingById = new LinkedHashMap<>();

    public ExplainOperation(NodeId self, LocalReplica local) {
        this.self = self;
        this.local = local;
    }

    public void explain(long request, Key key, EventContext context, PlaneEffects effects) {
        int partition = context.cluster().partitionOf(key);
        PendingExplanation pending =
                new PendingExplanation(request, key, partition, context.now().nanos() + TIMEOUT_NANOS);
        long id = effects.nextId(RequestOrigin.EXPLANATIONS);
        List<NodeId> walk = context.cluster().view().walk(partition);
        for (NodeId node : walk.subList(0, Math.min(walk.size(), MAX_ASKED))) {
            Liveness liveness = context.cluster().view().liveness().getOrDefault(node, Liveness.DOWN);
            if (node.equals(self)) {
                ReadResult readResult = local.read(partition, key, context.cluster());
                pending.replicas.put(
                        node,
                        readResult == null
                                ? replica(node, pending, context, "storage_broken")
                                : readResult.incomplete()
                                        ? replica(node, pending, context, "lacking")
                                        : found(node, pending, context, readResult.state(), readResult.hinted()));
            } else if (liveness.state() == Liveness.State.DOWN || pendingById.size() >= MAX_UNDER_WAY) {
                String answer = liveness.state() == Liveness.State.DOWN ? "down" : "no answer";
                pending.replicas.put(node, replica(node, pending, context, answer));
            } else {
                pending.replicas.put(node, replica(node, pending, context, "no answer"));
                pending.waiting++;
                effects.send(node, new Message.ReplicaGet(id, key, 0));
            }
        }
        if (pending.waiting == 0) {
            finish(pending, context, effects);
        } else {
            pendingById.put(id, pending);
        }
    }

    /** Whether an explanation is in progress. */
    public boolean isBusy() {
        return !pendingById.isEmpty();
    }

    public void replied(NodeId from, Message.KeyReply message, EventContext context, PlaneEffects effects) {
        PendingExplanation pending = pendingById.get(message.id());
        if (pending != null && message instanceof Message.ReplicaGetReply reply) {
            boolean ok = reply.status() == ReplicaStatus.OK;
            answered(
                    reply.id(),
                    pending,
                    ok
                            ? found(from, pending, context, reply.state(), reply.hinted())
                            : replica(
                                    from,
                                    pending,
                                    context,
                                    reply.status().name().toLowerCase(Locale.ROOT)),
                    context,
                    effects);
        }
    }

    public void undeliverable(NodeId to, long id, EventContext context, PlaneEffects effects) {
        PendingExplanation pending = pendingById.get(id);
        if (pending != null) {
            answered(id, pending, replica(to, pending, context, "down"), context, effects);
        }
    }

    private void answered(
            long id,
            PendingExplanation pending,
            Explanation.Replica replica,
            EventContext context,
            PlaneEffects effects) {
        Explanation.Replica known = pending.replicas.get(replica.node());
        if (known == null || !known.answer().equals("no answer")) {
            return;
        }
        pending.replicas.put(replica.node(), replica);
        pending.waiting--;
        if (pending.waiting == 0) {
            pendingById.remove(id);
            finish(pending, context, effects);
        }
    }

    /** All explanations have the same timeout, so the oldest ends first. */
    public void tick(EventContext context, PlaneEffects effects) {
        while (!pendingById.isEmpty()) {
            Map.Entry<Long, PendingExplanation> oldest =
                    pendingById.entrySet().iterator().next();
            if (context.now().nanos() < oldest.getValue().deadlineNanos) {
                return;
            }
            pendingById.remove(oldest.getKey());
            finish(oldest.getValue(), context, effects);
        }
    }

    private static void finish(PendingExplanation pending, EventContext context, PlaneEffects effects) {
        List<Explanation.Replica> replicas = new ArrayList<>(pending.replicas.values());
        VersionSet merged = VersionSet.EMPTY;
        for (Explanation.Replica replica : replicas) {
            VersionSet state = replica.state();
            merged = state == null ? merged : merged.merge(state);
        }
        Explanation explanation = new Explanation(
                pending.key,
                pending.key.token(),
                pending.partition,
                replicas,
                merged,
                context.now().wallMillis());
        effects.add(new Effect.ExplainDone(pending.request, explanation));
    }

    private static Explanation.Replica replica(
            NodeId node, PendingExplanation pending, EventContext context, String answer) {
        return new Explanation.Replica(
                node, context.cluster().owns(node, pending.partition), liveness(node, context), answer, null, false);
    }

    private static Explanation.Replica found(
            NodeId node, PendingExplanation pending, EventContext context, VersionSet state, boolean hinted) {
        return new Explanation.Replica(
                node, context.cluster().owns(node, pending.partition), liveness(node, context), "ok", state, hinted);
    }

    private static String liveness(NodeId node, EventContext context) {
        Liveness liveness = context.cluster().view().liveness().getOrDefault(node, Liveness.DOWN);
        return liveness.state().name().toLowerCase(Locale.ROOT);
    }
}
