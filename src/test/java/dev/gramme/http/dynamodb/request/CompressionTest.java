package dev.gramme.http.dynamodb.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        deflate, gzip | deflate
        deflate;q=0.5, GZIP ; Q=0.6 | gzip
        * | gzip
        *, gzip;q=0 | deflate
        gzip;q=0.1, *;q=0.5 | deflate
        gzip;q=0.5, identity | identity
        br, *;q=0 | identity
        gzip;q=1.2.3 | identity""")
    void the_highest_weight_wins_and_then_the_first(String accepted, String chosen) {
        assertThat(Compression.choose(accepted)).isEqualTo(chosen);
    }
}
