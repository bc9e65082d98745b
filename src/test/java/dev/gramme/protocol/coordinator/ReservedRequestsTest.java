package dev.gramme.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.BodyMemory;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.dataplane.MiniCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests for large values at an owner and at another node, with little or no memory. */
class ReservedRequestsTest {
    private static final Key KEY = Key.of("b", "k");
    private static final String LARGE = "x".repeat(1 << 20);

    private final MiniCluster cluster = new MiniCluster(4, 3);
    private final NodeId owner = cluster.owners(KEY).getFirst();
    private final BodyMemory memory = new BodyMemory(256 << 20);

    private void exhaustMemory() {
        memory.open().require(128 << 20);
        memory.open().require(128 << 20);
    }

    private GetOutcome get(NodeId at) {
        long request = cluster.send(at, new GetCommand(KEY, RequestOptions.DEFAULT, memory.open()));
        cluster.pass(100);
        return cluster.gets.get(request);
    }

    private PutCommand command(String value, ConflictPolicy policy) {
        PutCommand command = cluster.command(KEY, CausalContext.EMPTY, value);
        return policy == ConflictPolicy.STRONG ? command.withMode(Preconditions.NONE) : command;
    }

    @ParameterizedTest
    @EnumSource(names = {"LAST_WRITE_WINS", "STRONG"})
    void without_memory_a_key_is_served_only_while_its_value_is_small(ConflictPolicy policy) {
        cluster.bucket("b", policy);
        cluster.put(owner, command("small", policy));
        exhaustMemory();
        assertThat(get(owner)).isInstanceOf(GetOutcome.Read.class);
        assertThat(cluster.put(owner, command(LARGE, policy).within(memory.open())))
                .isInstanceOf(PutOutcome.Written.class);

        assertThat(get(owner)).isSameAs(GetOutcome.NO_MEMORY);
        assertThat(get(cluster.nonOwner(KEY))).isSameAs(GetOutcome.NO_MEMORY);
        assertThat(cluster.put(owner, command("small", policy).within(memory.open())))
                .isSameAs(PutOutcome.NO_MEMORY);
        assertThat(cluster.get(owner, KEY).latestValue().size()).isEqualTo(LARGE.length());
    }

    @Test
    void pages_of_large_values_after_small_ones_are_bounded_and_skip_nothing() {
        int partition = cluster.ring.partitionOf(KEY);
        List<Key> keys = IntStream.range(100_000, 999_999)
                .mapToObj(i -> Key.of("b", "" + i))
                .filter(key -> cluster.ring.partitionOf(key) == partition)
                .limit(16)
                .toList();
        keys.forEach(key -> cluster.put(owner, key, CausalContext.EMPTY, keys.indexOf(key) < 4 ? "small" : LARGE));

        List<FullName> listed = new ArrayList<>();
        for (KeyRange left = KeyRange.all("b"); left != null; ) {
            ListOutcome.Keys page = (ListOutcome.Keys) cluster.list(
                    owner, new ListCommand.Keys(partition, left, 100, true, RequestOptions.DEFAULT, memory.open()));
            assertThat(page.entries().stream()
                            .mapToInt(entry -> entry.value().latestValue().size())
                            .sum())
                    .isLessThan(6 << 20);
            page.entries().forEach(entry -> listed.add(entry.name()));
            left = page.last() == null ? null : left.behind(page.last());
        }
        assertThat(listed).isEqualTo(keys.stream().map(Key::fullName).toList());
    }
}
