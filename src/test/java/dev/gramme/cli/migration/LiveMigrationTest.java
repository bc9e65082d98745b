package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.cli.ConnectionFlags;
import dev.gramme.http.RestServer;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.rest.LeasedPosition;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LiveMigrationTest {
    private static final Duration GIVE_UP = Duration.ofMinutes(1);
    private static final String DEFINITION = """
        {'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],'BillingMode':'PAY_PER_REQUEST',
         'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]}""";

    private static void call(TableClient table, String operation, String json) {
        table.call(operation, table.request().setAll((ObjectNode)
                StoredItems.parse(Bytes.utf8(json.replace('\'', '"')))));
    }

    @Test
    void a_standby_writes_nothing_into_a_table_that_was_created_again_while_it_waited(@TempDir Path directory)
            throws InterruptedException {
        try (RestServer server = new RestServer(directory, Map.of("dynamodb", "true"))) {
            RestClient nodes = new ConnectionFlags().newClient().to(server.url());
            TableClient source = TableClient.at(nodes, "orders", () -> Retries.within(GIVE_UP));
            TableClient target = TableClient.at(nodes, "copy", () -> Retries.within(GIVE_UP));
            call(source, "CreateTable", DEFINITION);
            call(source, "UpdateTable", "{'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}}");
            call(source, "PutItem", "{'Item':{'id':{'S':'1'}}}");
            call(target, "CreateTable", DEFINITION);
            NamedBucket first = NamedBucket.requireTable("copy", nodes);
            call(target, "DeleteTable", "{}");
            call(target, "CreateTable", DEFINITION);

            try (LeasedPosition saved = LeasedPosition.acquire(nodes, SavedPosition.BUCKET, "copy", GIVE_UP)) {
                LiveMigration standby =
                        new LiveMigration(new SourceTable(source, 10, used -> {}), first, nodes, saved, GIVE_UP);
                assertThatThrownBy(() -> standby.run(false)).hasMessageContaining("was deleted");
            }
            assertThat(target.count(1, count -> {})).isZero();
        }
    }
}
