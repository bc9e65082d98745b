package dev.gramme.sim.mutants;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.follow.FollowDecision;
import dev.gramme.protocol.controlplane.follow.PodObservation;
import dev.gramme.protocol.controlplane.follow.RingStep;
import dev.gramme.protocol.controlplane.follow.WantedSize;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.faults.pods.SimStatefulSet;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Mutants of nodes that follow the size of a StatefulSet. */
final class PodMutants {
    private PodMutants() {}

    /** A node waits too briefly or too long for stuck loops. */
    record WaitsForStuckLoops(int seconds) implements Tampering {
        @Override
        public Duration timeoutWithStuckLoops(Duration timeout) {
            return Duration.ofSeconds(seconds);
        }
    }

    /** A surplus pod stops on SIGTERM, as a node that follows nothing does. */
    static final class StopsBeforeHandoff implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            boolean isLeaving = cause instanceof ControlEvent.PodObserved(PodObservation own)
                    && own.isTerminating()
                    && SimStatefulSet.PODS.isSurplus(self, own.size().pods());
            Effect stop = new ControlEffect.Followed(FollowDecision.STOP);
            return isLeaving ? Stream.concat(effects.stream(), Stream.of(stop)).toList() : effects;
        }
    }

    /** A node that can't read the size assumes the smallest one. */
    static final class ShrinksWithoutSize implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.PodObserved(PodObservation own)
                            && !own.size().isKnown()
                    ? new ControlEvent.PodObserved(new PodObservation(
                            WantedSize.of(3), own.isTerminating(), own.isComplete(), own.isEmpty(), own.freeBytes()))
                    : event;
        }
    }

    /** A node does not notice that another one is stopping too. */
    static final class RestartsOutOfTurn implements Tampering {
        @Override
        public Event event(NodeId self, Event event) {
            return event instanceof ControlEvent.Received(NodeId from, Message.PodPoll poll)
                    ? new ControlEvent.Received(
                            from,
                            new Message.PodPoll(
                                    poll.round(), poll.isAnswer(), poll.sender().withStage(PodStatus.Stage.RUNNING)))
                    : event;
        }
    }

    /** A join goes on although its pod is no longer wanted. */
    static final class KeepsUnwantedJoins implements Tampering {
        @Override
        public List<Effect> effects(NodeId self, Event cause, List<Effect> effects) {
            return effects.stream()
                    .filter(effect -> !(effect instanceof ControlEffect.Followed(FollowDecision decision)
                            && decision.ring() instanceof RingStep.Withdraw))
                    .toList();
        }
    }
}
