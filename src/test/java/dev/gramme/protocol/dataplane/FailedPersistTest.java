package dev.gramme.protocol.dataplane;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.Views;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A replica could not make a write durable, and receives the same state again. */
class FailedPersistTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId PEER = new NodeId("n2");
    private static final Key KEY = Key.of("b", "k");
    private static final Now NOW = new Now(1, 1_000);
    private static final VersionSet STATE = VersionSet.EMPTY.put(
            CausalContext.EMPTY, new Version(new Dot(77, 1), 1, Content.value(Bytes.utf8("v"), "text/plain")));

    private final MemoryDisk disk = new MemoryDisk(1);
    private final DataPlane plane = plane();

    @Test
    void a_failed_write_is_acknowledged_only_when_its_repetition_is_durable() {
        WriteId refused = persistOf(receive(1));
        assertEquals(
                List.of(ReplicaStatus.STORAGE_FULL), repliesOf(handle(new DataEvent.PersistFailed(refused, true))));

        List<DataEffect> again = receive(2);
        assertEquals(List.of(), repliesOf(again));
        assertEquals(List.of(ReplicaStatus.OK), repliesOf(handle(new DataEvent.Persisted(persistOf(again)))));

        assertEquals(List.of(ReplicaStatus.OK), repliesOf(receive(3)));
    }

    @Test
    void an_earlier_write_that_becomes_durable_later_does_not_acknowledge_the_failed_one() {
        WriteId first = persistOf(receive(1));
        VersionSet newer = STATE.put(
                STATE.context(), new Version(new Dot(77, 2), 2, Content.value(Bytes.utf8("w"), "text/plain")));
        WriteId second = persistOf(receive(2, newer));
        handle(new DataEvent.PersistFailed(second, true));
        handle(new DataEvent.Persisted(first));
        assertEquals(List.of(), repliesOf(receive(3, newer)));
    }

    private List<DataEffect> receive(long id) {
        return receive(id, STATE);
    }

    private List<DataEffect> receive(long id, VersionSet state) {
        return handle(new DataEvent.Received(PEER, new Message.ReplicaPut(id, KEY, state, null, PurgeFence.NONE)));
    }

    private List<DataEffect> handle(DataEvent event) {
        List<DataEffect> effects = plane.handle(event, NOW);
        for (DataEffect effect : effects) {
            if (effect instanceof DataEffect.Persist persist) {
                persist.mutations().forEach(disk::apply);
            }
        }
        return effects;
    }

    private static WriteId persistOf(List<DataEffect> effects) {
        return effects.stream()
                .filter(DataEffect.Persist.class::isInstance)
                .map(e -> ((DataEffect.Persist) e).writeId())
                .findFirst()
                .orElseThrow();
    }

    private static List<ReplicaStatus> repliesOf(List<DataEffect> effects) {
        List<ReplicaStatus> statuses = new ArrayList<>();
        for (DataEffect effect : effects) {
            if (effect instanceof DataEffect.Send(NodeId to, Message.ReplicaPutReply reply, long deadline)) {
                statuses.add(reply.status());
            }
        }
        return statuses;
    }

    private DataPlane plane() {
        Ring ring = Claim.first(8, 2, List.of(new RingMember(SELF, "a", 100), new RingMember(PEER, "b", 100)));
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ring.memberIds().forEach(id -> liveness.put(id, Liveness.UP));
        ClusterView view = Views.of(ring, liveness);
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
