package dev.gramme.sim.changes;

import dev.gramme.model.request.Reservation;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.changes.Position;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Follows one shard. It moves between nodes, and now and then goes back to a position that it had before. */
final class ShardReader {
    private static final int WAIT_MILLIS = 700;
    private static final long TIMEOUT_NANOS = 3 * Timeline.SECOND;

    private final SimCluster cluster;
    private final Shard shard;
    private final StreamsShowEveryChange checker;
    private final Randomness random;
    private final List<Position> earlier = new ArrayList<>();

    private @Nullable Position position;
    private @Nullable NodeProcess process;

    /** Whether to go on at the end of the shard. Its start may lie before the expired pages if the clocks went back. */
    private boolean hasExpired;

    /** The number of the only request whose answer counts. */
    private int request;

    ShardReader(SimCluster cluster, Shard shard, StreamsShowEveryChange checker) {
        this.cluster = cluster;
        this.shard = shard;
        this.checker = checker;
        this.random = cluster.random().fork("reader of " + shard.bucket() + shard.number());
        if (cluster.scenario().has(Fault.LOSE_STREAM_HEAD)) {
            // A reader that asks for the start only after the loss rightly begins behind it.
            position = Position.first(shard);
        }
    }

    Shard shard() {
        return shard;
    }

    void pause() {
        request++;
    }

    void resume() {
        int number = ++request;
        cluster.timeline().after(TIMEOUT_NANOS, () -> again(number, true));
        List<NodeProcess> serving = cluster.serving();
        if (serving.isEmpty()) {
            return;
        }
        NodeProcess asked = process == null || random.chance(0.2) ? random.pick(serving) : process;
        process = asked;
        Position from = position;
        long askedNanos = cluster.timeline().nowNanos();
        int limit = random.chance(0.2) ? 1 + random.below(3) : ChangeStreams.MAX_LIMIT;
        cluster.node(asked.node()).run(asked, () -> {
            if (from == null && hasExpired) {
                asked.streams().end(shard, outcome -> answered(number, askedNanos, outcome));
            } else if (from == null) {
                asked.streams().start(shard, Reservation.UNCOUNTED, outcome -> answered(number, askedNanos, outcome));
            } else {
                asked.streams()
                        .read(
                                new ChangeStreams.Query(from, limit, WAIT_MILLIS, true),
                                outcome -> answered(number, askedNanos, outcome));
            }
        });
    }

    private void again(int number, boolean atAnotherNode) {
        if (number == request) {
            process = atAnotherNode ? null : process;
            resume();
        }
    }

    private void answered(int number, long askedNanos, ChangesOutcome outcome) {
        if (number != request) {
            return;
        }
        if (outcome instanceof ChangesOutcome.Found(List<ChangesOutcome.Event> events, Position next, boolean isEnd)) {
            if (position == null && hasExpired) {
                checker.resumed(shard, askedNanos);
            } else if (position == null) {
                checker.began(next);
            }
            events.forEach(event -> checker.received(event, askedNanos));
            if (isEnd) {
                checker.reachedEnd(shard);
            }
            earlier.add(next);
            if (random.chance(0.05)) {
                // The later positions are dropped, because a jump forward to one of them would skip events.
                earlier.subList(Math.max(1, earlier.size() - random.below(12)), earlier.size())
                        .clear();
            }
            position = earlier.getLast();
        } else if (outcome instanceof ChangesOutcome.Gone gone) {
            hasExpired = checker.gone(shard, gone);
            position = null;
            earlier.clear();
        }
        int resting = ++request;
        boolean hasFailed = !(outcome instanceof ChangesOutcome.Found);
        cluster.timeline()
                .after((hasFailed || outcome.isEnd() ? 200 : 1) * Timeline.MILLI, () -> again(resting, hasFailed));
    }
}
