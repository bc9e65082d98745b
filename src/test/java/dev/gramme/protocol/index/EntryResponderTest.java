package dev.gramme.protocol.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.NoPurges;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.outbox.EntryState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EntryResponderTest {
    private static final Key KEY = Key.of("b", "k");
    private static final VersionSet VALUE = Register.alone(
            new Version(new Dot(7, 1), 5, Content.value(Bytes.utf8("{\"town\":\"Ulm\"}"), "application/json")));
    private static final Key ENTRY = Entries.of(KEY, VALUE, List.of(new Index("town", List.of("/town"), 1, true)), 8)
            .keySet()
            .iterator()
            .next();

    private final MiniCluster nodes = new MiniCluster(2, 1);

    enum Flaw {
        NONE,
        NO_ENTRY,
        OTHER_PARTITION,
        NO_OWNER,
        LATER_PURGE
    }

    @ParameterizedTest
    @EnumSource
    void a_misdirected_or_outdated_entry_is_neither_stored_nor_confirmed(Flaw flaw) {
        Key entry = flaw == Flaw.NO_ENTRY ? KEY : ENTRY;
        int partition = nodes.ring.partitionOf(entry) ^ (flaw == Flaw.OTHER_PARTITION ? 1 : 0);
        NodeId asked = flaw == Flaw.NO_OWNER
                ? nodes.nonOwner(entry)
                : nodes.ring.owners(partition).getFirst();
        if (flaw == Flaw.LATER_PURGE) {
            nodes.disks
                    .get(asked)
                    .apply(new Mutation.Purge(partition, PurgeFence.NONE.next(nodes.wallMillis(), 0), List.of()));
        }
        List<IndexReply.Answer> answers = new ArrayList<>();
        nodes.lost = flight -> flight.message() instanceof IndexReply reply && answers.addAll(reply.answers());
        IndexRequest.Item item =
                new IndexRequest.Item(0, partition, entry, new EntryState(5, true, 0).toVersionSet(), PurgeFence.NONE);

        nodes.deliver(
                nodes.ids.getFirst(),
                asked,
                new IndexRequest(1, EntryRequests.hashOfRings(NoPurges.cluster(nodes.view())), List.of(item)));

        assertThat(answers).map(IndexReply.Answer::isDone).containsExactly(flaw == Flaw.NONE);
        assertThat(nodes.held(asked, entry).isEmpty()).isEqualTo(flaw != Flaw.NONE);
    }
}
