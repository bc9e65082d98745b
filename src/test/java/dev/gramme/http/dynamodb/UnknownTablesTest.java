package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;

import dev.gramme.model.bucket.Catalogue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node says that a table does not exist only after a majority has confirmed that. */
class UnknownTablesTest {
    private static final String GET = "{TableName:'shop', Key:{id:{S:'ann'}}}";

    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "GetItem | " + GET,
                "DescribeTable | {TableName:'shop'}",
                "BatchExecuteStatement | {Statements:[{Statement:'SELECT * FROM shop WHERE id = ?', Parameters:[{S:'ann'}]}]}"
            })
    void a_node_that_has_missed_a_new_table_asks_for_a_retry(String operation, String request) {
        dynamo.create(table("shop", "id:S"));
        dynamo.staleCatalogue.set(Catalogue.EMPTY);

        dynamo.send(operation, request).fails(503, "ServiceUnavailable", "only just heard");
        dynamo.send(operation, request).isOk();
    }

    @Test
    void a_node_that_is_cut_off_does_not_deny_a_table() {
        dynamo.isInMinority = true;
        dynamo.send("GetItem", GET).fails(503, "ServiceUnavailable", "may be outdated");

        dynamo.isInMinority = false;
        dynamo.send("GetItem", GET).isRefused("ResourceNotFoundException", "not found");
    }

    @Test
    void a_batch_that_is_refused_for_an_unknown_table_writes_to_no_other() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}, visits:{N:'0'}}");
        String visit = "{Statement:'UPDATE %s SET visits = visits + 1 WHERE id = ?', Parameters:[{S:'ann'}]}";
        String batch = "{Statements:[" + visit.formatted("shop") + "," + visit.formatted("other") + "]}";

        dynamo.isInMinority = true;
        dynamo.send("BatchExecuteStatement", batch).fails(503, "ServiceUnavailable", "may be outdated");
        dynamo.isInMinority = false;
        dynamo.send("BatchExecuteStatement", batch).isOk();

        dynamo.send("GetItem", GET).is("{Item:{id:{S:'ann'}, visits:{N:'1'}}}");
    }
}
