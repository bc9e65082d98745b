package dev.gramme.sim.sick;

import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;

/** The ways in which a node can be half dead. */
enum Sickness {
    /** The process stops for half a second in every three. */
    STUTTERING,
    /** The process runs for 10 ms in every 200. */
    STARVED,
    FROZEN,
    SLOW_FSYNC,
    HUNG_FSYNC,
    HUNG_READS,
    /** Each message from or to the node takes 100 ms. */
    SLOW_LINK,
    /** The node receives at once, but each of its own messages takes a second. */
    SLOW_REPLIES;

    /** Whether the node's own clients must be served as fast as those of the others. */
    boolean sparesOwnClients() {
        return this == SLOW_FSYNC || this == HUNG_FSYNC || this == HUNG_READS;
    }

    void afflict(SimNode node, SimCluster cluster, int millis) {
        Timeline timeline = cluster.timeline();
        long nanos = millis * Timeline.MILLI;
        switch (this) {
            case STUTTERING -> pauseRepeatedly(node, timeline, 500, 3_000, millis);
            case STARVED -> pauseRepeatedly(node, timeline, 190, 200, millis);
            case FROZEN -> pauseRepeatedly(node, timeline, millis, millis, millis);
            case SLOW_FSYNC -> {
                node.disk().slowdown(300);
                timeline.after(nanos, node.disk()::repair);
            }
            case HUNG_FSYNC -> node.disk().stall(nanos);
            case HUNG_READS -> node.process().hangReads(nanos);
            case SLOW_REPLIES -> {
                cluster.network().distances((from, to) -> from.equals(node.id()) ? 1_000 * Timeline.MILLI : 0);
                timeline.after(nanos, () -> cluster.network().distances((from, to) -> 0));
            }
            case SLOW_LINK -> {
                cluster.network()
                        .distances((from, to) ->
                                from.equals(node.id()) || to.equals(node.id()) ? 100 * Timeline.MILLI : 0);
                timeline.after(nanos, () -> cluster.network().distances((from, to) -> 0));
            }
        }
    }

    private static void pauseRepeatedly(
            SimNode node, Timeline timeline, int pauseMillis, int periodMillis, int totalMillis) {
        for (int at = 0; at < totalMillis; at += periodMillis) {
            timeline.after(at * Timeline.MILLI, node::pause);
            timeline.after((at + pauseMillis) * Timeline.MILLI, node::resume);
        }
    }
}
