package dev.gramme.http.rest.listing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Views;
import dev.gramme.protocol.coordinator.QuorumRules;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.runtime.beans.QuorumLimit;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexParametersTest {
    @ParameterizedTest
    @CsvSource({"9, 5", "3, 2"})
    void a_strict_query_asks_a_majority_of_the_owners(int members, int majority) {
        BucketProperties bucket =
                BucketProperties.defaults("b", 9).with(Indexes.of(List.of(Index.of("city", List.of("/city")))));

        Ring ring = new MiniCluster(members, 9).ring;
        RequestOptions options = IndexParameters.parse(
                        "index=city&equals=Rome&quorum=strict", bucket, new QuorumLimit(ring.replicas(), false))
                .options();

        assertThat(QuorumRules.ofListing(options, bucket, Views.of(ring, new TreeMap<>()), 0))
                .isEqualTo(majority);
    }
}
