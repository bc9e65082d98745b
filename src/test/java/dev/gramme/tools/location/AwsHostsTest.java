package dev.gramme.tools.location;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.endpoints.DynamoDbEndpointProvider;
import software.amazon.awssdk.services.dynamodb.streams.endpoints.DynamoDbStreamsEndpointProvider;

/** Checks the choice of Amazon's hosts, without any request. */
class AwsHostsTest {
    private static final String SCAN = "DynamoDB_20120810.Scan";
    private static final String GET_RECORDS = "DynamoDBStreams_20120810.GetRecords";

    private final Map<String, String> environment = new HashMap<>(Map.of(
            "AWS_ACCESS_KEY_ID", "dummy", "AWS_SECRET_ACCESS_KEY", "dummy", "AWS_EC2_METADATA_DISABLED", "true"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "us-east-1",
                "eu-west-1",
                "us-gov-west-1",
                "cn-north-1",
                "eusc-de-east-1",
                "us-iso-east-1",
                "us-isob-east-1",
                "eu-isoe-west-1",
                "us-isof-south-1"
            })
    void tables_and_streams_have_the_hosts_that_the_sdk_chooses(String name) throws IOException {
        Region region = Region.of(name);
        for (boolean isFips : new boolean[] {false, true}) {
            for (boolean isDualStack : new boolean[] {false, true}) {
                environment.put("AWS_USE_FIPS_ENDPOINT", "" + isFips);
                environment.put("AWS_USE_DUALSTACK_ENDPOINT", "" + isDualStack);
                DynamoDbEndpoint endpoint = new DynamoDbEndpoint(null, null, name, environment);

                assertThat(endpoint.urlOf(SCAN))
                        .isEqualTo(DynamoDbEndpointProvider.defaultProvider()
                                        .resolveEndpoint(at -> at.region(region)
                                                .useFips(isFips)
                                                .useDualStack(isDualStack))
                                        .join()
                                        .url()
                                + "/");
                assertThat(endpoint.urlOf(GET_RECORDS))
                        .isEqualTo(DynamoDbStreamsEndpointProvider.defaultProvider()
                                        .resolveEndpoint(at -> at.region(region)
                                                .useFips(isFips)
                                                .useDualStack(isDualStack))
                                        .join()
                                        .url()
                                + "/");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        eusc-de-east-1, false, s3.eusc-de-east-1.amazonaws.eu,      sts.eusc-de-east-1.amazonaws.eu
        cn-north-1,     false, s3.cn-north-1.amazonaws.com.cn,      sts.cn-north-1.amazonaws.com.cn
        us-east-2,      TRUE,  s3-fips.us-east-2.amazonaws.com,     sts-fips.us-east-2.amazonaws.com
        us-gov-west-1,  true,  s3-fips.us-gov-west-1.amazonaws.com, sts.us-gov-west-1.amazonaws.com
        """)
    void s3_and_sts_follow_the_region_and_the_profile(
            String region, String fips, String s3, String sts, @TempDir Path directory) throws IOException {
        Path config = Files.writeString(
                directory.resolve("config"), "[default]\nregion=" + region + "\nuse_fips_endpoint=" + fips + "\n");
        AwsSettings settings = new AwsSettings(Map.of("AWS_CONFIG_FILE", config.toString()));

        assertThat(S3Bucket.url("shop", null, settings)).isEqualTo("https://shop." + s3);
        assertThat(settings.host("sts")).isEqualTo(sts);
    }

    @Test
    void a_role_is_assumed_in_the_partition_of_the_source() throws IOException {
        AwsSettings settings = new AwsSettings(Map.of("AWS_REGION", "eu-west-1"));

        assertThat(settings.reaching("eusc-de-east-1").host("sts")).isEqualTo("sts.eusc-de-east-1.amazonaws.eu");
        assertThat(settings.reaching("us-east-2").host("sts")).isEqualTo("sts.eu-west-1.amazonaws.com");
    }

    @Test
    void the_stream_has_the_endpoint_of_the_table_unless_it_has_its_own() throws IOException {
        String tables = "http://127.0.0.1:1/";
        String streams = "http://127.0.0.1:2/";
        DynamoDbEndpoint both = new DynamoDbEndpoint(tables, streams, null, environment);

        assertThat(both.urlOf(SCAN)).isEqualTo(tables);
        assertThat(both.urlOf(GET_RECORDS)).isEqualTo(streams);
        assertThat(new DynamoDbEndpoint(tables, null, null, environment).urlOf(GET_RECORDS))
                .isEqualTo(tables);
    }
}
