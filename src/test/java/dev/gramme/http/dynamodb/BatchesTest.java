package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** BatchWriteItem and BatchGetItem. */
class BatchesTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    @BeforeEach
    void createTables() {
        dynamo.create(table("one", "id:N"));
        dynamo.create(table("two", "id:N").kind(TableKind.ALWAYS_WRITABLE));
    }

    @Test
    void a_batch_writes_and_reads_several_tables() {
        dynamo.put("one", "{id:{N:'1'}}");

        write("one:[{DeleteRequest:{Key:{id:{N:'1'}}}}], two:[{PutRequest:{Item:{id:{N:'2'}, a:{S:'x'}}}}]")
                .is("{UnprocessedItems:{}}");
        get("one:{Keys:[{id:{N:'1'}}]}, two:{Keys:[{id:{N:'2'}}, {id:{N:'3'}}], ProjectionExpression:'a'}")
                .is("{Responses:{one:[], two:[{a:{S:'x'}}]}, UnprocessedKeys:{}}");
    }

    @Test
    void a_refused_batch_writes_nothing() {
        String put = "{PutRequest:{Item:{id:{N:'1'}}}}";

        write("one:[" + put + ", {DeleteRequest:{Key:{id:{N:'1.0'}}}}]")
                .isInvalid("Provided list of item keys contains duplicates");
        write("one:[" + put + "], gone:[{PutRequest:{Item:{}}}]").isRefused("ResourceNotFoundException");
        write("one:[" + put + ", {}]").isInvalid();
        dynamo.get("one", "{id:{N:'1'}}").is("{}");
    }

    @Test
    void a_batch_has_1_to_25_writes_or_1_to_100_distinct_keys() {
        String put = "{PutRequest:{Item:{id:{N:'%d'}}}}";
        String key = "{id:{N:'%d'}}";

        write("one:" + numbered(25, put)).isOk();
        write("one:" + numbered(26, put))
                .isInvalid("Value '{one=[WriteRequest(", "]}' at 'requestItems'", "less than or equal to 25");
        write("one:" + numbered(13, put) + ", two:" + numbered(13, put)).isInvalid("Too many items requested");
        assertThat(get("one:{Keys:" + numbered(100, key) + "}")
                        .at("/Responses/one")
                        .size())
                .isEqualTo(25);
        get("one:{Keys:" + numbered(101, key) + "}")
                .isInvalid("Value at 'RequestItems.one.member.Keys' failed", "less than or equal to 100");
        get("one:{Keys:[{id:{N:'1'}}, {id:{N:'1.0'}}]}").isInvalid("contains duplicates");
        get("").isInvalid("Value at 'RequestItems' failed", "greater than or equal to 1");
        write("").isInvalid("The requestItems parameter is required for BatchWriteItem");
    }

    @Test
    @Tag("slow")
    void keys_beyond_16_megabytes_of_items_come_back_unprocessed() {
        String text = "x".repeat(400_000);
        IntStream.range(0, 42).forEach(id -> dynamo.put("one", "{id:{N:'%d'}, note:{S:'%s'}}".formatted(id, text)));

        Answer first = get("one:{Keys:" + numbered(42, "{id:{N:'%d'}}") + ", ProjectionExpression:'id'}");

        assertThat(first.at("/Responses/one").size()).isEqualTo(41);
        first.has("/UnprocessedKeys", "{one:{Keys:[{id:{N:'41'}}], ProjectionExpression:'id'}}");
    }

    @Test
    void a_key_counts_as_repeated_also_under_the_arn_of_its_table() {
        String arn = "'arn:aws:dynamodb:x:0:table/one':";

        write("one:[{PutRequest:{Item:{id:{N:'1'}, a:{N:'1'}}}}], " + arn + "[{DeleteRequest:{Key:{id:{N:'1'}}}}]")
                .isInvalid("contains duplicates");
        get("one:{Keys:[{id:{N:'1'}}]}, " + arn + "{Keys:[{id:{N:'1'}}]}").isInvalid("contains duplicates");
        write("one:[{PutRequest:{Item:{id:{N:'1'}}}}], two:[{PutRequest:{Item:{id:{N:'1'}}}}], " + arn
                        + "[{DeleteRequest:{Key:{id:{N:'2'}}}}]")
                .isOk();
    }

    @Test
    void all_parts_of_a_batch_are_checked_before_any_table_is_looked_up() {
        String keys = "{Keys:[{id:{N:'1'}}]}";

        get("gone:" + keys + ", lost:{Keys:[{id:{N:'1'}}, {id:{N:'1.0'}}]}").isInvalid("contains duplicates");
        get("gone:" + keys + ", lost:{Keys:[{id:{N:'1'}}], ProjectionExpression:'('}")
                .isInvalid("Syntax error");
        write("gone:[{PutRequest:{Item:{}}}], lost:[{PutRequest:{Item:{a:{S:'" + "x".repeat(410_000) + "'}}}}]")
                .isInvalid("Item size has exceeded");
    }

    @Test
    void the_keys_of_a_batch_must_fit_the_table() {
        write("one:[{PutRequest:{Item:{a:{N:'1'}}}}]").isInvalid("The provided key element does not match the schema");
        get("one:{Keys:[{id:{N:'1'}}], ProjectionExpression:'id.x'}").isInvalid("Key attributes must be scalars");
    }

    private static String numbered(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(",", "[", "]"));
    }

    private static Answer write(String tables) {
        return dynamo.send("BatchWriteItem", "{RequestItems:{%s}}", tables);
    }

    private static Answer get(String tables) {
        return dynamo.send("BatchGetItem", "{RequestItems:{%s}}", tables);
    }
}
