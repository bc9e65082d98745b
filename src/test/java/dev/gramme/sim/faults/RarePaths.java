package dev.gramme.sim.faults;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import java.util.HashMap;
import java.util.Map;

/**
 * Starts a second fault at the moment when a node takes a rare path. Such a path lasts a few milliseconds, so a fault
 * at a random time hardly ever meets it.
 *
 * <p>A path shows in the node's effects: as a counted event, or as a type of message, mutation or other effect. It is
 * rare if no node took it when the faults began. So no list names the paths, and a new one takes part at once.
 */
final class RarePaths {
    /** Injects a fault. */
    interface Strike {
        /** Returns how long the fault lasts, in nanoseconds. */
        long at(NodeId node, String path);
    }

    /** The paths of this first period are the usual ones. */
    static final long LEARNING_NANOS = 700 * Timeline.MILLI;

    /** The cluster gets this long to react to a fault, which leads it to further rare paths. */
    static final long PAUSE_NANOS = 3 * Timeline.SECOND / 2;

    private static final double CHOSEN_SHARE = 0.25;
    private static final int MAX_PASSES = 3;

    private final Timeline timeline;
    private final Randomness dice;
    private final Strike strike;
    private final long learnedNanos;
    private long nextNanos;

    /** How many more times a path is taken up to its fault; 0 if it gets none. Only for lookups. */
    private final Map<Object, Integer> countdowns = new HashMap<>();

    RarePaths(Timeline timeline, Randomness dice, Strike strike) {
        this.timeline = timeline;
        this.dice = dice;
        this.strike = strike;
        this.learnedNanos = timeline.nowNanos() + LEARNING_NANOS;
    }

    void observe(NodeId node, Effect effect) {
        switch (effect) {
            case DataEffect.Observed observed -> taken(observed.metricEvent(), node, node);
            case ControlEffect.Observed observed -> taken(observed.metricEvent(), node, node);
            case DataEffect.Send send -> sent(send.message(), node, send.to());
            case ControlEffect.Send send -> sent(send.message(), node, send.to());
            case DataEffect.Persist persist -> {
                for (Mutation mutation : persist.mutations()) {
                    taken(mutation.getClass(), node, node);
                }
            }
            default -> taken(effect.getClass(), node, node);
        }
    }

    private void sent(Message message, NodeId from, NodeId to) {
        taken(message.getClass(), from, to);
    }

    /** @param path a class or a {@link MetricEvent} */
    private void taken(Object path, NodeId node, NodeId peer) {
        int left = countdowns.computeIfAbsent(path, this::drawCountdown);
        if (left == 0 || timeline.nowNanos() < nextNanos) {
            return;
        }
        countdowns.put(path, left - 1);
        if (left == 1) {
            nextNanos = timeline.nowNanos() + strike.at(dice.chance(0.5) ? node : peer, nameOf(path)) + PAUSE_NANOS;
        }
    }

    private int drawCountdown(Object path) {
        Randomness own = dice.fork(nameOf(path));
        return timeline.nowNanos() >= learnedNanos && own.chance(CHOSEN_SHARE) ? 1 + own.below(MAX_PASSES) : 0;
    }

    private static String nameOf(Object path) {
        return path instanceof Class<?> type
                ? type.getName().substring(type.getPackageName().length() + 1)
                : path.toString();
    }
}
