package dev.gramme.http.rest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.cluster.Top;
import dev.gramme.http.Client;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopResourceTest {
    private static final List<Top.Name> NAMES = Stream.of("carts", "salaries")
            .map(bucket -> new Top.Name(bucket, null, "ann", "YW5u", null, null))
            .toList();
    private static final Top TOP = new Top(
            25,
            0,
            NAMES.stream()
                    .map(name ->
                            new Top.BusyBucket(new Top.Name(name.bucket(), null, null, null, null, null), 10, 0, 0, 0))
                    .toList(),
            NAMES.stream().map(name -> new Top.HotKey(name, 10, 0)).toList(),
            NAMES.stream().map(name -> new Top.LargeKey(name, 1)).toList(),
            NAMES.stream().map(name -> new Top.KeyWithSiblings(name, 2)).toList(),
            NAMES.stream()
                    .map(name -> new Top.SlowRequest(1, "n1", "get", name, 200, 900, List.of(), null))
                    .toList(),
            List.of(),
            false);

    private static Top seenWithMetricsOn(String scope) {
        return TopResource.asSeenBy(
                Client.ofKeys(List.of(new Grant("k", List.of(Permission.METRICS), List.of(scope))), 0), TOP);
    }

    @Test
    void a_key_for_one_bucket_sees_only_that_bucket() {
        Top seen = seenWithMetricsOn("carts");
        assertThat(seen.toString()).contains("carts").doesNotContain("salaries", "ann");
        assertThat(seen.readsPerSecond()).isEqualTo(10);
    }

    @Test
    void a_key_for_all_buckets_sees_everything_but_key_names() {
        assertThat(seenWithMetricsOn("*")).isEqualTo(TOP.withoutKeys());
    }
}
