package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.DynamoDbServer.eventually;
import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.access.Permission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node estimates sizes at most once a minute, so this test needs a node of its own. */
class TableSizesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    @Test
    void a_description_shows_the_estimate_that_an_earlier_one_has_started_to_those_who_may_read() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}}", "{id:{S:'bob'}}");

        eventually(() -> {
            Answer described =
                    dynamo.send("DescribeTable", "{TableName:'shop'}").has("/Table/ItemCount", "2");
            assertThat(described.at("/Table/TableSizeBytes").asLong()).isPositive();
        });
        dynamo.addKey("writer", "shop", Permission.WRITE)
                .send("DescribeTable", "{TableName:'shop'}")
                .has("/Table/ItemCount", "0")
                .has("/Table/TableSizeBytes", "0");
    }
}
