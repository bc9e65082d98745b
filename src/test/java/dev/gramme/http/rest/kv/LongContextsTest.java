package dev.gramme.http.rest.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.rest.ContextHeader;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key that 100 actors have written, one of whose owners has missed the last of them. */
class LongContextsTest {
    private static final Key KEY = Key.of("b", "k");

    private final MiniClusterBuckets contexts = new MiniClusterBuckets();
    private final MiniCluster three = new MiniCluster(3, 3);

    @ParameterizedTest
    @CsvSource({"LAST_WRITE_WINS, 1", "SIBLINGS, 100"})
    void a_context_has_only_the_actors_that_it_needs_to_replace_all_values(ConflictPolicy policy, int actors) {
        BucketProperties bucket = BucketProperties.builder("b")
                .policy(policy)
                .quorums(2, 2)
                .time(1)
                .build();
        contexts.set(bucket);
        three.bucket(bucket);
        NodeId writer = three.ids.getFirst();
        NodeId stale = three.ids.getLast();
        CausalContext seen = CausalContext.EMPTY;
        for (int run = 0; run < 100; run++) {
            if (run == 90) {
                three.silentlyDown(stale);
            }
            three.disks.get(writer).renewActor();
            seen = three.put(writer, KEY, seen, "old").context();
        }

        GetOutcome.Read read = new GetOutcome.Read(three.held(writer, KEY), 0, null, 2);
        ClientContext given = contexts.decode(KEY, ContextHeader.encode(read, KEY, contexts));
        three.heal();
        Content value = Content.value(Bytes.utf8("new"), "text/plain");
        three.put(stale, new PutCommand(KEY, given.seen(), given.time(), value, RequestOptions.DEFAULT));

        assertThat(given.seen().size()).isEqualTo(actors);
        assertThat(three.ids)
                .map(node -> MiniCluster.texts(three.held(node, KEY)))
                .containsOnly(List.of("new"));
    }
}
