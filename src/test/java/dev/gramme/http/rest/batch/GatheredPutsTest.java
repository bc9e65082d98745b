package dev.gramme.http.rest.batch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.BodyMemory;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.http.rest.kv.MiniClusterCoordinator;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatheredPutsTest {
    @ParameterizedTest
    @CsvSource({"1024,8", "8,0"})
    void only_so_many_documents_wait_for_the_other_records_as_there_is_memory_for(int budgetMegabytes, int waiting) {
        BodyMemory memory = new BodyMemory((long) budgetMegabytes << 20);
        memory.open().require(6 << 20);
        var node = new MiniClusterCoordinator(new MiniCluster(1, 1));
        GatheredPuts gathered =
                new GatheredPuts(node, RequestContext.ofBatch(node, Reservation.UNCOUNTED), 1_000, memory.open());
        Version document = new Version(new Dot(1, 1), 1, Content.value(Bytes.of(new byte[1 << 20]), ""));
        PutCommand delete = new PutCommand(
                        Key.of("b", "k"), CausalContext.EMPTY, 0, Content.delete(), RequestOptions.DEFAULT)
                .withMode(
                        new WriteMode.AfterRead(VersionSet.EMPTY.put(CausalContext.EMPTY, document), PurgeFence.NONE));

        List<PutOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            gathered.put(delete).subscribe().with(outcomes::add);
        }

        assertThat(outcomes).hasSize(100 - waiting).containsOnly(PutOutcome.BATCH_FULL);
    }
}
