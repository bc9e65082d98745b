package dev.gramme.protocol.coordinator.put;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.document.Change;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.PlaneSettings;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A batch has more records than the queues have room for. Once it is admitted, it must stay whole. */
class ForwardedBatchesTest {
    private static final int ROOM = 2;
    private static final RequestOptions SLOPPY = MiniCluster.options(0, 1, false, 10_000);

    private final MiniCluster nodes = new MiniCluster(
            4, 4, 3, PlaneSettings.builder().requests(ROOM, ROOM).build());
    private final List<Key> records = Stream.of("a", "b", "c", "d")
            .map(sort -> Key.of("b", new FullName(Bytes.utf8("k"), Bytes.utf8(sort)), nodes.ring.partitions()))
            .toList();
    private final List<NodeId> owners = nodes.owners(records.getFirst());
    private final NodeId asked = nodes.nonOwner(records.getFirst());
    private boolean isOfDocuments;

    @Test
    void all_records_turn_to_the_same_next_coordinator() {
        nodes.refused = flight -> flight.to().equals(owners.getFirst());

        assertThat(coordinatorsOfBatch()).containsOnly(owners.get(1));
    }

    @Test
    void the_asked_node_coordinates_all_records_if_no_owner_answers() {
        owners.forEach(nodes::silentlyDown);

        assertThat(coordinatorsOfBatch()).containsOnly(asked);
    }

    @Test
    void a_strict_batch_of_documents_is_written_right_after_all_owners_have_started() {
        restartFirstOwnerWithDocument();
        owners.forEach(nodes::start);
        nodes.bucket("b", ConflictPolicy.MERGE);

        send(asked, MiniCluster.options(0, 2, true, 10_000));
        nodes.heal();

        assertThat(coordinators()).containsOnly(owners.getFirst());
    }

    @Test
    void documents_that_are_refused_go_on_in_one_message() {
        restartFirstOwnerWithDocument();
        List<Message> forwarded = new ArrayList<>();
        nodes.lost = flight -> {
            if (flight.from().equals(asked) && flight.to().equals(owners.get(1))) {
                forwarded.add(flight.message());
            }
            return false;
        };
        nodes.disks.get(owners.getFirst()).writable = false;

        assertThat(coordinatorsOfBatch()).containsOnly(owners.get(1));
        assertThat(forwarded).hasAtLeastOneElementOfType(Message.Requests.class);
        assertThat(forwarded).doesNotHaveAnyElementsOfTypes(Message.CoordinatePut.class);
    }

    private void restartFirstOwnerWithDocument() {
        nodes.bucket("b", ConflictPolicy.MERGE);
        isOfDocuments = true;
        nodes.put(asked, write(records.getFirst()));
        nodes.puts.clear();
        nodes.lost = flight -> flight.message() instanceof PurgeReply.Keys;
        nodes.start(owners.getFirst());
        nodes.bucket("b", ConflictPolicy.MERGE);
    }

    private PutCommand write(Key key) {
        if (!isOfDocuments) {
            return nodes.command(key, CausalContext.EMPTY, "v");
        }
        Change change = Change.patch(Bytes.utf8("{\"increment\":{\"/n\":1}}"));
        return new PutCommand(
                key, CausalContext.EMPTY, 0, change.asPatch(Bytes.utf8("change")), RequestOptions.DEFAULT);
    }

    private List<NodeId> coordinatorsOfBatch() {
        send(asked, SLOPPY);
        return coordinators();
    }

    private void send(NodeId node, RequestOptions options) {
        nodes.sendTogether(
                node,
                records.stream().map(key -> write(key).withOptions(options)).toList());
    }

    private List<NodeId> coordinators() {
        nodes.pass(SLOPPY.timeoutMillis() + 10);
        assertThat(nodes.puts.values()).hasSameSizeAs(records).hasOnlyElementsOfType(PutOutcome.Written.class);
        return nodes.puts.values().stream()
                .map(outcome -> ((PutOutcome.Written) outcome).coordinator())
                .toList();
    }
}
