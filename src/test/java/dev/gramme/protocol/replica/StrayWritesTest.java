package dev.gramme.protocol.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StrayWritesTest {
    private static final Key KEY = Key.of("b", "a/ü");
    private static final Dot DOT = new Dot(77, 1);
    private static final long STRONG_SINCE = 1_000;
    private static final Content STRAY = Content.value(Bytes.utf8("stray"), "text/plain");

    private final MiniCluster three = new MiniCluster(3, 3);
    private final NodeId first = three.owners(KEY).getFirst();
    private final NodeId last = three.owners(KEY).getLast();

    @BeforeEach
    void the_bucket_is_strong() {
        three.bucket(BucketProperties.builder("b")
                .policy(ConflictPolicy.STRONG)
                .time(STRONG_SINCE)
                .build());
    }

    private void holds(NodeId owner, Content content, long time) {
        three.disks
                .get(owner)
                .apply(new Mutation.SetState(
                        three.ring.partitionOf(KEY), KEY, Register.alone(new Version(DOT, time, content))));
    }

    private List<Content> copies() {
        three.pass(3_000);
        return three.get(first, StrayWrites.keyOfCopy(KEY, DOT, three.ring)).visible().values().stream()
                .map(Version::content)
                .toList();
    }

    @Test
    void a_stray_write_that_loses_is_saved_with_its_key() {
        holds(last, STRAY, STRONG_SINCE + 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(MiniCluster.texts(three.held(last, KEY))).containsExactly("agreed");
        assertThat(copies()).singleElement().satisfies(copy -> {
            assertThat(copy.value()).isEqualTo(STRAY.value());
            assertThat(copy.metadata()).containsEntry(StrayWrites.ORIGIN, "b/a%2F%C3%BC");
        });
    }

    @Test
    void a_stray_write_survives_an_adoption_that_loses_against_a_rival() {
        holds(first, STRAY, STRONG_SINCE + 1);
        three.lost = flight -> flight.message() instanceof VoteRequest.Accept;
        three.send(first, new GetCommand(KEY, RequestOptions.DEFAULT.withTimeoutMillis(50)));
        three.pass(100);
        assertThat(Register.isProposed(three.held(first, KEY))).isTrue();
        three.lost = flight -> false;
        three.down(first);
        three.put(last, KEY, CausalContext.EMPTY, "agreed");
        three.heal();

        assertThat(copies()).extracting(Content::value).containsExactly(STRAY.value());
    }

    @Test
    void a_stray_delete_that_loses_is_saved() {
        holds(last, Content.delete(), STRONG_SINCE + 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(copies().getFirst().metadata()).containsKey(StrayWrites.DELETED);
    }

    @Test
    void a_delete_that_has_emptied_the_bucket_is_no_stray_write() {
        holds(last, Content.delete(), STRONG_SINCE - 1);
        three.put(first, KEY, CausalContext.EMPTY, "agreed");

        assertThat(copies()).isEmpty();
    }
}
