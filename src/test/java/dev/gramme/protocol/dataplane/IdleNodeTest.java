package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.ControlCluster;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.controlplane.ControlPlane;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node needs few ticks unless it is busy. */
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

    @ParameterizedTest
    @EnumSource(names = {"SIBLINGS", "STRONG"})
    void requests_that_are_answered_in_time_cause_no_ticks(ConflictPolicy policy) {
        MiniCluster cluster = restingCluster(policy);
        int whenIdle = cluster.sleep(10_000);

        int ticks = 0;
        for (int i = 0; i < 50; i++) {
            Key key = Key.of("b", "k" + i);
            NodeId at = cluster.ids.get(i % 4);
            cluster.send(at, cluster.command(key, CausalContext.EMPTY, "v"));
            ticks += cluster.sleep(100);
            long get = cluster.send(at, new GetCommand(key, RequestOptions.DEFAULT));
            assertInstanceOf(GetOutcome.Read.class, cluster.gets.get(get));
            ticks += cluster.sleep(100);
        }

        assertEquals(whenIdle, ticks);
    }

    @Test
    void a_sleeping_plane_wakes_for_the_deadline_of_a_request() {
        MiniCluster cluster = restingCluster(ConflictPolicy.SIBLINGS);
        cluster.lost = flight -> true;
        long get = cluster.send(SELF, new GetCommand(Key.of("b", "k"), MiniCluster.options(2, 2, true, 230)));

        int ticks = cluster.sleep(225);
        assertNull(cluster.gets.get(get));
        ticks += cluster.sleep(5);

        assertNotNull(cluster.gets.get(get));
        assertTrue(ticks <= 8, ticks + " ticks");
    }

    @Test
    void a_stream_of_requests_makes_a_tick_due_and_does_not_postpone_it() {
        tickDataPlane(2 * SECOND);
        data.handle(new DataEvent.Tick(), now(nowNanos));

        for (int i = 1; i <= 100; i++) {
            GetCommand get = new GetCommand(Key.of("b", "k"), RequestOptions.DEFAULT);
            data.handle(new DataEvent.Get(i, get), now(nowNanos + i * MILLI));
        }

        assertEquals(nowNanos + 35 * MILLI, data.dueNanos(nowNanos + 100 * MILLI));
    }

    @Test
    void a_loaded_plane_without_background_work_ticks_fifty_times_a_second() {
        tickDataPlane(2 * SECOND);
        int ticks = 0;

        for (int i = 1; i <= 10_000; i++) {
            long nanos = nowNanos + i * MILLI / 10;
            if (data.dueNanos(nanos) <= nanos) {
                data.handle(new DataEvent.Tick(), now(nanos));
                ticks++;
            }
            data.handle(new DataEvent.Get(i, new GetCommand(Key.of("b", "k"), RequestOptions.DEFAULT)), now(nanos));
        }

        assertTrue(ticks >= 45 && ticks <= 55, ticks + " ticks in 1 s");
    }

    /** Returns a cluster whose first exchanges are over. */
    private static MiniCluster restingCluster(ConflictPolicy policy) {
        MiniCluster cluster = new MiniCluster(4, 3);
        cluster.bucket("b", policy);
        cluster.sleep(40_000);
        return cluster;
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
