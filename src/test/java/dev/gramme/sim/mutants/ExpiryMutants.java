package dev.gramme.sim.mutants;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.Tampering;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/** Mutants that expire values at the wrong time. */
final class ExpiryMutants {
    private ExpiryMutants() {}

    /** A renewal is acknowledged, and the value expires as before. */
    static final class IgnoresRenewals implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof DataEvent.Renew(long request, Renewal renewal)
                    ? new DataEvent.Renew(
                            request,
                            new Renewal(
                                    renewal.key(),
                                    renewal.replicaState(),
                                    renewal.fence(),
                                    renewal.options().withTtlSeconds(TimeToLive.UNLIMITED)))
                    : event;
        }
    }

    /** A write replaces the values whose first expiry has passed, although its node knows of their renewal. */
    static final class ReplacesRenewedValues extends KnowsNodes {
        private final SortedMap<Dot, Long> firstExpiries = new TreeMap<>();

        @Override
        public Event event(NodeId self, Event event) {
            if (event instanceof DataEvent.Renew renew) {
                renew.renewal().replicaState().values().stream()
                        .filter(value -> value.content().expiresMillis() != 0)
                        .forEach(value -> firstExpiries.putIfAbsent(
                                value.dot(), value.content().expiresMillis()));
            }
            if (!(event instanceof DataEvent.Put(long request, PutCommand put))) {
                return event;
            }
            long nowMillis = node(self).now().wallMillis();
            List<Dot> renewed = node(self).disk().visible().state(put.key()).values().stream()
                    .map(Version::dot)
                    .filter(dot -> firstExpiries.getOrDefault(dot, Long.MAX_VALUE) < nowMillis)
                    .toList();
            return new DataEvent.Put(request, put.withSeen(put.seen().withDots(renewed)));
        }
    }

    /** Reads return expired values. */
    static final class ReturnsExpiredValues implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .map(effect -> effect instanceof DataEffect.Answer(long request, GetOutcome.Read read)
                            ? new DataEffect.Answer(
                                    request, new GetOutcome.Read(read.versions(), 0, read.fastest(), read.replies()))
                            : effect)
                    .toList();
        }
    }

    /** Replicas receive values without their expiry. */
    static final class ForgetsExpiry implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return withExpiry(effects, millis -> 0);
        }
    }

    /** Replicas receive an expiry that is 0.9 s too early. */
    static final class ExpiresValuesEarly implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return withExpiry(effects, millis -> millis == 0 ? 0 : millis - 900);
        }
    }

    private static List<Effect> withExpiry(List<Effect> effects, LongUnaryOperator change) {
        return effects.stream()
                .map(effect -> effect instanceof DataEffect.Send(NodeId to, Message.ReplicaPut put, long deadline)
                        ? (Effect) new DataEffect.Send(
                                to,
                                new Message.ReplicaPut(
                                        put.id(), put.key(), changed(put.state(), change), put.hintFor(), put.fence()))
                        : effect)
                .toList();
    }

    private static VersionSet changed(VersionSet state, LongUnaryOperator change) {
        List<Version> siblings = state.siblings().stream()
                .map(version -> {
                    Content content = version.content();
                    long millis = change.applyAsLong(content.expiresMillis());
                    return new Version(version.dot(), version.time(), content.withExpiry(millis), version.contiguous());
                })
                .toList();
        return new VersionSet(state.context(), siblings, state.replaced());
    }
}
