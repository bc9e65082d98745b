package dev.gramme.http.rest.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.protocol.node.MiniCluster;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexParametersTest {
    @ParameterizedTest
    @CsvSource({"9, 5", "3, 2"})
    void a_strict_query_asks_a_majority_of_the_owners(int members, int majority) {
        BucketProperties bucket =
                BucketProperties.defaults("b", 9).with(Indexes.of(List.of(Index.of("city", List.of("/city")))));

        assertThat(IndexParameters.parse(
                                "index=city&equals=Rome&quorum=strict", bucket, new MiniCluster(members, 9).ring)
                        .options()
                        .r())
                .isEqualTo(majority);
    }
}
