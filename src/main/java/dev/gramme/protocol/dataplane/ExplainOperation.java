package dev.gramme.protocol.dataplane;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.core.pending.PendingRequests;
import dev.gramme.protocol.core.pending.Requester;
import dev.gramme.protocol.core.replica.LocalReplica;
import dev.gramme.protocol.core.replica.ReadResult;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows an operator what each node holds of a key. It asks the owners and the next members of the preference list,
 * which may keep hints. Each has a second to answer, or longer while its answer is still arriving. Unlike a client's
 * read, this needs no quorum and repairs nothing.
 */
public final class ExplainOperation {
    /** Owners and possible fallbacks that are asked for one key. */
    static final int MAX_ASKED = 16;

    /** While this many explanations are in progress, further ones ask no other node and report "no answer". */
    static final int MAX_IN_FLIGHT = 64;

    static final int TIMEOUT_MILLIS = 1_000;

    private static final String NO_ANSWER = "no answer";

    /** @param replicas in the order of the preference list */
    private record PendingExplanation(
            long request,
            Key key,
            int partition,
            Map<NodeId, Explanation.Replica> replicas,
            PendingRequests.Group questions) {
        void set(NodeId node, String answer, @Nullable VersionSet state, boolean hinted, EventContext context) {
            boolean isOwner = context.cluster().owns(node, partition);
            replicas.put(
                    node,
                    new Explanation.Replica(node, isOwner, lowerCase(liveness(node, context)), answer, state, hinted));
        }
    }

    private final NodeId self;
    private final LocalReplica local;
    private final PendingRequests requests;
    private int inFlight;

    public ExplainOperation(NodeId self, LocalReplica local, PendingRequests requests) {
        this.self = self;
        this.local = local;
        this.requests = requests;
    }

    public void explain(long request, Key key, EventContext context, PlaneEffects effects) {
        int partition = context.cluster().partitionOf(key);
        PendingExplanation pending =
                new PendingExplanation(request, key, partition, new LinkedHashMap<>(), requests.newGroup());
        List<NodeId> walk = context.cluster().view().walk(partition);
        boolean hasRoom = inFlight < MAX_IN_FLIGHT;
        for (NodeId node : walk.subList(0, Math.min(walk.size(), MAX_ASKED))) {
            if (node.equals(self)) {
                ReadResult own = local.read(partition, key, context.cluster());
                // This node's store can't be read, or may have lost data. As for another node that answers so, only the
                // status is shown: its state may be only a part of what it has acknowledged.
                if (own == null || own.incomplete()) {
                    pending.set(
                            node,
                            answerOf(own == null ? ReplicaStatus.STORAGE_BROKEN : own.status()),
                            /* state= */ null,
                            /* hinted= */ false,
                            context);
                } else {
                    pending.set(node, "ok", own.state(), own.hinted(), context);
                }
            } else {
                boolean isDown = liveness(node, context) == Liveness.State.DOWN;
                // This entry fixes the node's place in the order, and stays if no reply replaces it.
                pending.set(node, isDown ? "down" : NO_ANSWER, /* state= */ null, /* hinted= */ false, context);
                if (!isDown && hasRoom) {
                    long id = effects.nextId(RequestOrigin.BACKGROUND);
                    Message get = new Message.ReplicaGet(id, key, /* knownDigest= */ 0);
                    pending.questions.send(
                            node, id, get, TIMEOUT_MILLIS, new Question(pending, node, effects), context);
                }
            }
        }
        inFlight++;
        finishIfAnswered(pending, context, effects);
    }

    /** The request to one node. */
    private final class Question implements Requester {
        private final PendingExplanation pending;
        private final NodeId node;
        private final PlaneEffects effects;

        Question(PendingExplanation pending, NodeId node, PlaneEffects effects) {
            this.pending = pending;
            this.node = node;
            this.effects = effects;
        }

        @Override
        public void replied(Message.KeyReply message, EventContext context) {
            if (message instanceof Message.ReplicaGetReply reply) {
                boolean ok = reply.status() == ReplicaStatus.OK;
                pending.set(node, answerOf(reply.status()), ok ? reply.state() : null, ok && reply.hinted(), context);
            }
            finishIfAnswered(pending, context, effects);
        }

        @Override
        public void failed(long id, NoReply why, EventContext context) {
            if (why == NoReply.UNDELIVERABLE) {
                pending.set(node, "down", /* state= */ null, /* hinted= */ false, context);
            }
            finishIfAnswered(pending, context, effects);
        }
    }

    private void finishIfAnswered(PendingExplanation pending, EventContext context, PlaneEffects effects) {
        if (pending.questions.isIdle()) {
            inFlight--;
            finish(pending, context, effects);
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
        effects.add(new DataEffect.Answer(pending.request, explanation));
    }

    private static Liveness.State liveness(NodeId node, EventContext context) {
        ClusterView view = context.cluster().view();
        return view.liveness().getOrDefault(node, Liveness.DOWN).state();
    }

    /** The API calls any replica that may have lost data "lacking". */
    private static String answerOf(ReplicaStatus status) {
        return status == ReplicaStatus.INCOMPLETE || status == ReplicaStatus.DAMAGED ? "lacking" : lowerCase(status);
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
