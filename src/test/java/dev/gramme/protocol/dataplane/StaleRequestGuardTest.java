package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** After a pause a process finds puts that other nodes have long carried out. */
class StaleRequestGuardTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId PEER = new NodeId("n2");
    private static final Key KEY = Key.of("b", "k");
    private static final PutCommand PUT = new PutCommand(
            KEY,
            CausalContext.EMPTY,
            0,
            Content.value(Bytes.utf8("v"), "").withIdempotencyKey(Bytes.utf8("once")),
            RequestOptions.DEFAULT);

    private final MemoryDisk disk = new MemoryDisk(1);
    private final DataPlane plane = plane();

    @Test
    void a_put_that_waited_during_a_pause_is_refused_and_not_written() {
        handle(new DataEvent.Tick(), 1_000);
        List<DataEffect> effects =
                handle(new DataEvent.Received(PEER, new Message.CoordinatePut(7, PUT, PurgeFence.NONE, 0)), 3_000);
        assertEquals(List.of(Failure.OVERLOADED), refusals(effects));
        assertEquals(List.of(Failure.OVERLOADED), refusals(handle(new DataEvent.Put(1, PUT), 3_100)));
        assertTrue(minted(effects).isEmpty());
    }

    @Test
    void puts_are_accepted_again_a_moment_later() {
        handle(new DataEvent.Tick(), 1_000);
        handle(new DataEvent.Tick(), 3_000);
        assertEquals(1, minted(handle(new DataEvent.Put(1, PUT), 3_600)).size());
    }

    @Test
    void a_short_delay_does_not_count_as_a_pause() {
        handle(new DataEvent.Tick(), 1_000);
        assertEquals(1, minted(handle(new DataEvent.Put(1, PUT), 1_900)).size());
    }

    private List<DataEffect> handle(DataEvent event, long millis) {
        return plane.handle(event, new Now(millis * 1_000_000, 1_700_000_000_000L + millis));
    }

    private static List<Failure> refusals(List<DataEffect> effects) {
        return effects.stream()
                .map(StaleRequestGuardTest::outcome)
                .filter(PutOutcome.Failed.class::isInstance)
                .map(outcome -> ((PutOutcome.Failed) outcome).failure())
                .toList();
    }

    private static Object outcome(DataEffect effect) {
        if (effect instanceof DataEffect.Send(NodeId to, Message.CoordinatePutReply reply, long deadline)) {
            return reply.outcome();
        }
        return effect instanceof DataEffect.Answer done ? done.outcome() : effect;
    }

    private static List<DataEffect> minted(List<DataEffect> effects) {
        return effects.stream().filter(DataEffect.Persist.class::isInstance).toList();
    }

    private DataPlane plane() {
        TreeMap<NodeId, Liveness> liveness = new TreeMap<>();
        liveness.put(SELF, Liveness.UP);
        liveness.put(PEER, Liveness.UP);
        ClusterView view = Views.of(
                Claim.first(8, 2, List.of(new RingMember(SELF, "a", 100), new RingMember(PEER, "b", 100))), liveness);
        return new DataPlane(
                PlaneSettings.defaults(SELF, 1),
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
}
