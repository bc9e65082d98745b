package dev.gramme.protocol.filetransfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Views;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.FilePiece;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileSenderTest {
    @ParameterizedTest
    @ValueSource(ints = {16, 17})
    void files_with_strong_keys_go_only_to_members_that_can_read_pre_consensus_histories(int format) {
        MiniCluster two = new MiniCluster(2, 2);
        NodeId source = two.ids.getFirst();
        NodeId receiver = two.ids.getLast();
        two.bucket("b", ConflictPolicy.STRONG);
        two.setView(
                source,
                Views.of(
                        two.view().topology(),
                        two.view().liveness(),
                        new TreeSet<>(),
                        new TreeMap<>(Map.of(receiver, format)),
                        new TreeMap<>()));
        List<ReplicaStatus> answers = new ArrayList<>();
        two.lost = flight -> flight.message() instanceof FilePiece piece && answers.add(piece.status());

        // A transfer in progress, because the partition is too small for a new one.
        two.deliver(receiver, source, new FileRequest(1, 0, two.ring.hash(), 7, Bytes.EMPTY, 1_000, 0));

        assertThat(answers).hasSize(1);
        assertThat(answers.contains(ReplicaStatus.INCOMPLETE)).isEqualTo(format < Formats.PRE_CONSENSUS_HISTORIES);
    }
}
