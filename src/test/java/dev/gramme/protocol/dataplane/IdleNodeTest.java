package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.message.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** A node without requests needs few ticks. */
class IdleNodeTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long START = 5_000 * SECOND;

    private static final NodeId SELF = new NodeId("n1");

    private final DataPlane data = plane(new MemoryDisk(1), SELF);
    private long nowNanos = START;

    @Test
    void an_idle_data_plane_is_ticked_twice_a_second() {
        tickDataPlane(2 * SECOND);

        assertTrue(tickDataPlane(10 * SECOND) <= 21);
    }

    @Test
    void an_idle_control_plane_is_ticked_twice_a_second() {
        ControlPlane control = new ControlCluster(1, 7).start(1).plane;
        tick(control::dueNanos, now -> control.handle(new ControlEvent.Tick(), now(now)), 5 * SECOND);

        long ticks = tick(control::dueNanos, now -> control.handle(new ControlEvent.Tick(), now(now)), 10 * SECOND);

        assertTrue(ticks <= 21, ticks + " ticks in 10 s");
    }

    @Test
    void a_request_keeps_a_data_plane_awake_for_a_second() {
        tickDataPlane(2 * SECOND);
        data.handle(new DataEvent.Get(1, new GetCommand(Key.of("b", "k"), RequestOptions.DEFAULT)), now(nowNanos));

        assertEquals(nowNanos + DataPlane.TICK_MILLIS * MILLI, data.dueNanos(nowNanos));
        assertTrue(tickDataPlane(SECOND) >= 190);
        tickDataPlane(SECOND / 2);
        assertTrue(tickDataPlane(10 * SECOND) <= 21);
    }

    @Test
    void the_read_of_the_head_of_a_stream_keeps_it_awake_only_for_a_moment() {
        tickDataPlane(2 * SECOND);
        data.handle(
                new DataEvent.Get(1, new GetCommand(new Shard("b", 1, 0).head(), RequestOptions.DEFAULT)),
                now(nowNanos));

        assertTrue(tickDataPlane(2 * SECOND) <= 25);
    }

    @Test
    void an_exchange_keeps_a_data_plane_awake_until_it_is_over() {
        DataPlane owner = plane(new MemoryDisk(1), SELF, new NodeId("n2"));
        tick(owner::dueNanos, now -> owner.handle(new DataEvent.Tick(), now(now)), 2 * SECOND);

        owner.handle(new DataEvent.RepairNow(null), now(nowNanos));

        long ticks = tick(owner::dueNanos, now -> owner.handle(new DataEvent.Tick(), now(now)), SECOND);
        assertTrue(ticks >= 190, ticks + " ticks in 1 s");
    }

    private static DataPlane plane(MemoryDisk disk, NodeId... members) {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        List<RingMember> ring = new ArrayList<>();
        for (NodeId member : members) {
            liveness.put(member, Liveness.UP);
            ring.add(new RingMember(member, "a", 100));
        }
        ClusterView view = Views.of(Claim.first(8, members.length, ring), liveness);
        return new DataPlane(
                PlaneSettings.defaults(SELF, members.length),
                0,
                view,
                disk,
                disk.trees(8),
                disk.hints(),
                new EmptyOutboxStore(),
                disk,
                disk.losses,
                new BackgroundController(BackgroundPace.ADAPTIVE));
    }

    private long tickDataPlane(long forNanos) {
        return tick(data::dueNanos, now -> data.handle(new DataEvent.Tick(), now(now)), forNanos);
    }

    /** Returns how many ticks were due. */
    private long tick(LongUnaryOperator due, LongConsumer tick, long forNanos) {
        long endNanos = nowNanos + forNanos;
        long ticks = 0;
        while (due.applyAsLong(nowNanos) < endNanos) {
            nowNanos = Math.max(nowNanos, due.applyAsLong(nowNanos));
            tick.accept(nowNanos);
            ticks++;
        }
        nowNanos = endNanos;
        return ticks;
    }

    private static Now now(long nanos) {
        return new Now(nanos, 1_700_000_000_000L + nanos / MILLI);
    }
}
