package dev.gramme.protocol.coordinator.put;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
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
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.EmptyOutboxStore;
import dev.gramme.protocol.dataplane.MemoryDisk;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * W counts owners: a hint and the replica of its owner count once, because they become one replica when the hint is
 * delivered.
 */
class WriteQuorumCountingTest {
    private static final Key KEY = Key.of("b", "k");
    private static final Now NOW = new Now(1, 1_000);

    private final Ring ring = Claim.first(8, 3, members());
    private final List<NodeId> owners = ring.owners(ring.partitionOf(KEY));
    private final NodeId outsider = ring.memberIds().stream()
            .filter(n -> !owners.contains(n))
            .findFirst()
            .orElseThrow();
    private final NodeId requester = owners.get(1);
    private final MemoryDisk disk = new MemoryDisk(9);
    private final DataPlane plane = new DataPlane(
            PlaneSettings.defaults(outsider, 1),
            0,
            allUp(),
            disk,
            disk.trees(8),
            disk.hints(),
            new EmptyOutboxStore(),
            disk,
            disk.losses,
            new BackgroundController(BackgroundPace.ADAPTIVE));

    @Test
    void a_hint_and_the_replica_of_its_owner_count_once_for_w() {
        List<DataEffect> begun =
                handle(new DataEvent.Received(requester, new Message.CoordinatePut(5, putAtAll(), PurgeFence.NONE, 0)));
        WriteId writeId = begun.stream()
                .filter(DataEffect.Persist.class::isInstance)
                .map(e -> ((DataEffect.Persist) e).writeId())
                .findFirst()
                .orElseThrow();
        long id = begun.stream()
                .filter(e -> e instanceof DataEffect.Send(NodeId to, Message.ReplicaPut put, long deadline))
                .mapToLong(e -> ((Message.ReplicaPut) ((DataEffect.Send) e).message()).id())
                .findFirst()
                .orElseThrow();
        List<PutOutcome> answers = new ArrayList<>(answersOf(handle(new DataEvent.Persisted(writeId))));
        answers.addAll(answersOf(ok(owners.get(0), id)));
        answers.addAll(answersOf(ok(owners.get(1), id)));
        assertEquals(
                List.of(), answers, "three acknowledgements, but the hint and the replica of its owner count once");
        answers.addAll(answersOf(ok(owners.get(2), id)));
        assertEquals(1, answers.size());
        assertEquals(
                3, assertInstanceOf(PutOutcome.Written.class, answers.get(0)).acks());
    }

    private static PutCommand putAtAll() {
        Content content = Content.value(Bytes.utf8("v"), "text/plain").withIdempotencyKey(Bytes.utf8("once"));
        return new PutCommand(
                KEY,
                CausalContext.EMPTY,
                0,
                content,
                RequestOptions.DEFAULT.withW(3).withTimeoutMillis(1_000));
    }

    private List<DataEffect> ok(NodeId from, long id) {
        return handle(new DataEvent.Received(from, new Message.ReplicaPutReply(id, ReplicaStatus.OK)));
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

    private static List<PutOutcome> answersOf(List<DataEffect> effects) {
        List<PutOutcome> outcomes = new ArrayList<>();
        for (DataEffect effect : effects) {
            if (effect instanceof DataEffect.Send(NodeId to, Message.CoordinatePutReply reply, long deadline)) {
                outcomes.add(reply.outcome());
            }
        }
        return outcomes;
    }

    private ClusterView allUp() {
        SortedMap<NodeId, Liveness> liveness = new TreeMap<>();
        ring.memberIds().forEach(id -> liveness.put(id, Liveness.UP));
        return Views.of(ring, liveness);
    }

    private static List<RingMember> members() {
        List<RingMember> members = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
            members.add(new RingMember(new NodeId("n" + i), "z" + i, RingMember.DEFAULT_WEIGHT));
        }
        return members;
    }
}
