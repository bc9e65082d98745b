package dev.gramme.sim.mutants;

import dev.gramme.model.request.Actions;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.engine.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Mutants that change requests and answers. */
final class RequestMutants {
    private RequestMutants() {}

    /**
     * A put uses the contexts that clients have sent for all keys. Counters run over all keys of a node, so such a
     * context covers versions that the client has not seen.
     */
    static final class AcceptsContextsOfOtherKeys implements Tampering {
        private CausalContext all = CausalContext.EMPTY;

        @Override
        public Event event(NodeId self, Event event) {
            return changePut(event, put -> {
                all = all.join(put.seen());
                return new PutCommand(put.key(), all, put.seenTime(), put.action(), put.options());
            });
        }
    }

    /** A coordinator ignores the replicas that take longer than 150 ms to store a put. */
    static final class IgnoresSlowReplicas extends KnowsNodes {
        private final Map<List<?>, Long> sentNanos = new HashMap<>();

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Send send && send.message() instanceof Message.ReplicaPut put) {
                    sentNanos.put(List.of(self, send.to(), put.id()), nowNanos(self));
                }
            }
            return effects;
        }

        @Override
        public Event event(NodeId self, Event event) {
            boolean isSlow = event instanceof DataEvent.Received(NodeId from, Message.ReplicaPutReply reply)
                    && sentNanos.get(List.of(self, from, reply.id())) instanceof Long sent
                    && nowNanos(self) - sent > 150 * Timeline.MILLI;
            return isSlow ? new DataEvent.Tick() : event;
        }

        private long nowNanos(NodeId self) {
            return node(self).cluster().timeline().nowNanos();
        }
    }

    /** A joining node stores no put while a member is down, although it knows the purges. */
    static final class JoinerNeedsAllMembers extends KnowsNodes {
        @Override
        public Event event(NodeId self, Event event) {
            if (!(event instanceof DataEvent.Received received && received.message() instanceof Message.ReplicaPut)) {
                return event;
            }
            SimNode node = node(self);
            Set<NodeId> members = node.process().topology().settled().memberIds();
            boolean isRefused = !members.contains(self)
                    && members.stream().anyMatch(id -> !node.cluster().node(id).isWorking());
            return isRefused ? new DataEvent.Tick() : event;
        }
    }

    /** A get never asks a silent replica again. */
    static final class RepeatsNoGet implements Tampering {
        private final Set<List<?>> asked = new HashSet<>();

        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> kept = new ArrayList<>(effects);
            kept.removeIf(effect -> effect instanceof DataEffect.Send send
                    && send.message() instanceof Message.ReplicaGet get
                    && !asked.add(List.of(self, send.to(), get.id(), get.knownDigest()))
                    && cause instanceof DataEvent.Tick);
            return kept;
        }
    }

    /** A put replaces nothing. */
    static final class IgnoresContexts implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return changePut(
                    event,
                    put -> new PutCommand(put.key(), CausalContext.EMPTY, put.seenTime(), put.action(), put.options()));
        }
    }

    /** A retry counts as a new write. */
    static final class IgnoresIdempotencyKeys implements Tampering {
        private int attempts;

        @Override
        public Event event(NodeId self, Event event) {
            return changePut(event, put -> {
                String key = put.action().idempotencyKey().text() + "#" + ++attempts;
                return new PutCommand(
                        put.key(),
                        put.seen(),
                        put.seenTime(),
                        Actions.withIdempotencyKey(put.action(), Bytes.utf8(key)),
                        put.options());
            });
        }
    }

    /** Reads wait for one replica, whatever R is. */
    static final class ReadsOneReplica implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (!(event instanceof DataEvent.Get(long request, GetCommand get))) {
                return event;
            }
            RequestOptions o = get.options();
            RequestOptions one = RequestOptions.DEFAULT
                    .withQuorum(o.strict() ? Quorum.STRICT : Quorum.SLOPPY)
                    .withR(1)
                    .withW(o.w())
                    .withTimeoutMillis(o.timeoutMillis())
                    .withPreferred(o.preferred());
            return new DataEvent.Get(request, new GetCommand(get.key(), one));
        }
    }

    /** Every write uses a strict quorum. */
    static final class UsesNoFallbacks implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return changePut(event, put -> {
                RequestOptions o = put.options();
                RequestOptions strict = RequestOptions.STRICT
                        .withR(o.r())
                        .withW(o.w())
                        .withTimeoutMillis(o.timeoutMillis())
                        .withPreferred(o.preferred());
                return new PutCommand(put.key(), put.seen(), put.seenTime(), put.action(), strict);
            });
        }
    }

    /** The answer to a write has an empty context. */
    static final class ReturnsEmptyContexts implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream().map(ReturnsEmptyContexts::changed).toList();
        }

        private static Effect changed(Effect effect) {
            if (!(effect instanceof DataEffect.Answer(long request, PutOutcome.Written original))) {
                return effect;
            }
            return new DataEffect.Answer(
                    request,
                    new PutOutcome.Written(
                            original.dot(),
                            original.time(),
                            CausalContext.EMPTY,
                            original.coordinator(),
                            original.acks(),
                            original.hints(),
                            original.siblings(),
                            original.expiresMillis()));
        }
    }

    /** A write that fell short of W is reported as failed. */
    static final class ReportsIndeterminateAsFailed implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            List<Effect> changed = new ArrayList<>();
            for (Effect effect : effects) {
                if (effect instanceof DataEffect.Answer(long request, PutOutcome.Indeterminate original)) {
                    changed.add(
                            new DataEffect.Answer(request, new PutOutcome.Failed(Failure.TIMEOUT, original.detail())));
                } else {
                    changed.add(effect);
                }
            }
            return changed;
        }
    }

    /** Replicas answer OK before the write is durable. */
    static final class AnswersBeforeWriting implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            if (!(cause instanceof DataEvent.Received(NodeId from, Message.ReplicaPut put))) {
                return effects;
            }
            List<Effect> changed = new ArrayList<>(effects);
            changed.add(new DataEffect.Send(from, new Message.ReplicaPutReply(put.id(), ReplicaStatus.OK)));
            return changed;
        }
    }

    /** Some clients never get an answer. */
    static final class DropsSomeAnswers implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .filter(e ->
                            !(e instanceof DataEffect.Answer(long request, GetOutcome ignored) && request % 50 == 0))
                    .toList();
        }
    }

    /** A forwarded put gets the time of its arrival instead of the time of the request. */
    static final class DatesForwardedPutsAnew implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            if (!(event instanceof DataEvent.Received(NodeId from, Message.CoordinatePut m)
                    && m.command() instanceof PutCommand put)) {
                return event;
            }

            PutCommand now = new PutCommand(put.key(), put.seen(), put.seenTime(), put.action(), put.options());
            return new DataEvent.Received(from, new Message.CoordinatePut(m.id(), now, m.fence(), m.bootId()));
        }
    }

    private interface Change {
        PutCommand of(PutCommand put);
    }

    /** Changes a put when it arrives from its client. */
    private static Event changePut(Event event, Change change) {
        return event instanceof DataEvent.Put(long request, PutCommand put)
                ? new DataEvent.Put(request, change.of(put))
                : event;
    }
}
