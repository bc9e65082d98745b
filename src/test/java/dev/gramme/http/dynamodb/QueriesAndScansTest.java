package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Query and Scan of a table: key conditions, order, filters, pages and segments. */
class QueriesAndScansTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer();

    private static final String ANN = "KeyConditionExpression:'id = :i', ExpressionAttributeValues:{':i':{S:'ann'}}";

    @ParameterizedTest
    @EnumSource
    void each_condition_on_the_sort_key_selects_its_range(TableKind kind) {
        fill(kind);

        assertThat(range("nr = :n", "1.5", "").column("nr")).containsExactly("1.5");
        assertThat(range("nr < :n", "1.5", "").column("nr")).containsExactly("-7");
        assertThat(range("nr <= :n", "1.5", "").column("nr")).containsExactly("-7", "1.5");
        assertThat(range("nr > :n", "1.5", "").column("nr")).containsExactly("10");
        assertThat(range("nr >= :n", "1.5", ", ScanIndexForward:false").column("nr"))
                .containsExactly("10", "1.5");
        range("nr < :n", "-7", "").has("/Items", "[]").lacks("/LastEvaluatedKey");
    }

    @Test
    void a_start_key_at_the_end_of_the_range_leaves_nothing() {
        fill(TableKind.STRONG);
        String start = ", ExclusiveStartKey:{id:{S:'ann'}, nr:{N:'1.5'}}";

        range("nr <= :n", "1.5", start).has("/Items", "[]");
        range("nr >= :n", "1.5", start + ", ScanIndexForward:false").has("/Items", "[]");
        range("nr > :n", "2", start).isInvalid("does not match the range key predicate");
    }

    @ParameterizedTest
    @EnumSource
    void the_limit_counts_items_before_the_filter(TableKind kind) {
        fill(kind);
        String filtered = ANN + ", Limit:1, FilterExpression:'attribute_exists(a)'";

        query(filtered).is("{Items:[], Count:0, ScannedCount:1, LastEvaluatedKey:{id:{S:'ann'}, nr:{N:'-7'}}}");
        assertThat(query(filtered + ", ExclusiveStartKey:{id:{S:'ann'}, nr:{N:'-7'}}")
                        .column("nr"))
                .containsExactly("1.5");
    }

    @Test
    void a_table_without_a_sort_key_is_queried_and_counted() {
        dynamo.create(table("shop", "id:B"));
        dynamo.put("shop", "{id:{B:'AP8='}}");

        query("KeyConditionExpression:'id = :i', ExpressionAttributeValues:{':i':{B:'AP8='}}, Select:'COUNT'")
                .is("{Count:1, ScannedCount:1}");
    }

    @ParameterizedTest
    @EnumSource
    void the_segments_of_a_scan_return_each_item_once_in_pages(TableKind kind) {
        dynamo.create(table("shop", "id:N").kind(kind));
        List<String> all = IntStream.range(0, 20).mapToObj(String::valueOf).toList();
        all.forEach(id -> dynamo.put("shop", "{id:{N:'" + id + "'}}"));

        // There are fewer and then more segments than partitions.
        for (int segments : List.of(3, 11)) {
            List<String> found = new ArrayList<>();
            for (int segment = 0; segment < segments; segment++) {
                String start = "null";
                do {
                    Answer page = scan("Limit:2, Segment:%d, TotalSegments:%d, ExclusiveStartKey:%s"
                            .formatted(segment, segments, start));
                    found.addAll(page.column("id"));
                    start = page.at("/LastEvaluatedKey").toString();
                } while (!start.isEmpty());
            }
            assertThat(found).containsExactlyInAnyOrderElementsOf(all);
        }
        scan("TotalSegments:1000000, Segment:7").has("/Items", "[]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            KeyConditionExpression:'nr = :i' | Query condition missed key schema element: id
            KeyConditionExpression:'id = :i', Limit:0 | 1 validation error detected: Value at 'Limit' failed to satisfy constraint
            KeyConditionExpression:'id = :i', ProjectionExpression:'id[0]' | Key attributes must be scalars
            KeyConditionExpression:'id = :i', FilterExpression:'attribute_type(a, b)' | operator or function: attribute_type
            KeyConditionExpression:'id = :i OR nr = :i' | Invalid operator used in KeyConditionExpression: OR
            KeyConditionExpression:'id = :i', FilterExpression:'nr = a' | Filter Expression can only contain non-primary key attributes: Primary key attribute: nr
            KeyConditionExpression:'id = :i', ExclusiveStartKey:{id:{S:'bob'}, nr:{N:'1'}} | outside query boundaries
            """)
    void a_wrong_query_is_refused(String parameters, String message) {
        dynamo.create(table("shop", "id:S", "nr:N"));

        query(parameters + ", ExpressionAttributeValues:{':i':{S:'ann'}}").isInvalid(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            Segment:0 | The TotalSegments parameter is required
            Segment:2, TotalSegments:2 | must be less than parameter TotalSegments
            Limit:0 | Value '0' at 'limit' failed to satisfy constraint: Member must have value greater than or equal to 1
            FilterExpression:'attribute_exists(nr.x)' | Key attributes must be scalars
            ExclusiveStartKey:{id:{S:'ann'}} | The provided starting key is invalid
            IndexName:'gone' | The table does not have the specified index: gone
            Select:'SPECIFIC_ATTRIBUTES' | Must specify the AttributesToGet or ProjectionExpression
            Select:'COUNT', ProjectionExpression:'a' | Cannot specify the ProjectionExpression
            """)
    void a_wrong_scan_is_refused(String parameters, String message) {
        dynamo.create(table("shop", "id:S", "nr:N"));

        scan(parameters).isInvalid(message);
    }

    @Test
    void a_query_without_a_sort_key_has_a_single_page() {
        dynamo.create(table("shop", "id:S"));
        dynamo.put("shop", "{id:{S:'ann'}}");

        query(ANN + ", Limit:1").is("{Items:[{id:{S:'ann'}}], Count:1, ScannedCount:1}");
        query(ANN + ", ExclusiveStartKey:{id:{S:'ann'}}").isInvalid("at most one row");
    }

    @Test
    void a_third_key_condition_is_refused_before_the_table_is_looked_up() {
        query(ANN.replace("id = :i", "a = :i AND b = :i AND c = :i")).isInvalid("conditions (3) exceeds");
    }

    private static void fill(TableKind kind) {
        dynamo.create(table("shop", "id:S", "nr:N").kind(kind));
        dynamo.put(
                "shop",
                "{id:{S:'ann'}, nr:{N:'10'}}",
                "{id:{S:'ann'}, nr:{N:'-7'}}",
                "{id:{S:'ann'}, nr:{N:'1.5'}, a:{N:'1'}}",
                "{id:{S:'bob'}, nr:{N:'1'}}");
    }

    private static Answer range(String condition, String number, String more) {
        return query(
                "KeyConditionExpression:'id = :i AND %s', ExpressionAttributeValues:{':i':{S:'ann'}, ':n':{N:'%s'}}%s"
                        .formatted(condition, number, more));
    }

    private static Answer query(String parameters) {
        return dynamo.send("Query", "{TableName:'shop', %s}", parameters);
    }

    private static Answer scan(String parameters) {
        return dynamo.send("Scan", "{TableName:'shop', %s}", parameters);
    }
}
