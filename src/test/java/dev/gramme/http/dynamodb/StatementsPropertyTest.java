package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.statement.SelectPlan;
import dev.gramme.model.statement.Statement;
import dev.gramme.model.table.KeySchema;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatementsPropertyTest {
    @RegisterExtension
    static final DynamoDbServer dynamo = new DynamoDbServer().withAccessKeys();

    private static final long SEED = Long.getLong("statements.seed", 1);
    private static final int CALLS = Integer.getInteger("statements.calls", 250);

    private static RawClient key(String name, String prefix, Permission... rights) {
        return dynamo.addKey(new Grant(
                name,
                new TreeSet<>(List.of(rights)),
                List.of("one" + prefix, "two" + prefix),
                Grant.NEVER,
                0,
                0,
                "",
                true));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void a_statement_has_the_result_and_needs_the_permissions_of_its_classic_call(TableKind kind) {
        Stream.of("one", "two")
                .forEach(name -> dynamo.create(table(name, "id:S", "nr:N").kind(kind)));
        List<RawClient> limited = List.of(
                key("reader" + kind.ordinal(), "", Permission.READ),
                key("writer" + kind.ordinal(), "", Permission.WRITE),
                key("tenant" + kind.ordinal(), "/a*", Permission.READ, Permission.WRITE));
        Random random = new Random(SEED + kind.ordinal());
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < CALLS; i++) {
            GeneratedCall call = new GeneratedCall(random);
            RawClient client = random.nextInt(3) == 0 ? limited.get(random.nextInt(limited.size())) : dynamo.client();
            List<String> expected = outcome(client, call.operation, call.classic);
            ObjectNode statement = (ObjectNode)
                    Answer.parse(StatementsTest.statement(call.text, call.parameters.toArray(String[]::new)));
            List<String> found = outcome(client, "ExecuteStatement", statement.put("Limit", 1 + random.nextInt(5)));
            if (call.operation.equals("Scan")) {
                assertThat(found).as("%s", statement).containsExactlyInAnyOrderElementsOf(expected);
            } else {
                assertThat(found).as("%s", statement).isEqualTo(expected);
            }
            seen.addAll(expected);
        }
        assertThat(seen)
                .contains("AccessDeniedException", "ConditionalCheckFailedException")
                .hasSizeGreaterThan(20);
    }

    /** Returns the items of all pages, or the type of the error. */
    private static List<String> outcome(RawClient client, String operation, ObjectNode request) {
        List<String> items = new ArrayList<>();
        do {
            JsonNode answer = Answer.parse(client.sendVerbatim(operation, request.toString())
                    .response()
                    .body());
            if (answer.has("__type")) {
                return List.of(answer.path("__type")
                        .asText()
                        .replaceFirst(".*#", "")
                        .replace("DuplicateItem", "ConditionalCheckFailed"));
            }
            Stream.concat(answer.path("Items").valueStream(), Stream.ofNullable(answer.get("Attributes")))
                    .forEach(
                            item -> items.add(new TreeMap<>(WireItems.item(item).attributes()).toString()));
            request.set("NextToken", answer.get("NextToken"));
        } while (request.hasNonNull("NextToken"));
        return items;
    }

    private static boolean isAccepted(String text, List<Value> parameters) {
        KeySchema key = new KeySchema(
                List.of(new KeySchema.Attribute("id", Value.Type.S)),
                List.of(new KeySchema.Attribute("nr", Value.Type.N)));
        try {
            if (Statement.parse(text, parameters) instanceof Statement.Select select) {
                SelectPlan.of(select, key);
            }
            return true;
        } catch (Refusal refused) {
            return false;
        } catch (RuntimeException e) {
            throw new AssertionError(text, e);
        }
    }

    @Test
    void a_mutated_statement_is_accepted_or_refused() {
        Random random = new Random(SEED);
        String[] pieces = "( ) [ ] { } << >> ' \" ? , . - /* -- NOT IN IS null 1e999 '' size( \uD83D\uDE00".split(" ");
        int accepted = 0;
        for (int i = 0; i < 40 * CALLS; i++) {
            GeneratedCall call = new GeneratedCall(random);
            int at = random.nextInt(call.text.length());
            String other = random.nextBoolean()
                    ? pieces[random.nextInt(pieces.length)]
                    : call.text.substring(random.nextInt(at + 1), at);
            String text = new StringBuilder(call.text)
                    .replace(at, at + random.nextInt(4), other)
                    .toString();
            accepted += isAccepted(
                            text,
                            call.parameters.stream()
                                    .map(json -> WireItems.value(Answer.parse(json)))
                                    .toList())
                    ? 1
                    : 0;
        }
        assertThat(accepted).isBetween(CALLS, 39 * CALLS);
    }

    /** The work of a statement is bounded by its length times the limit on nesting. */
    @ParameterizedTest
    @ValueSource(strings = {"(", "NOT ", "[", "size(", "/* "})
    @Tag("slow")
    void a_statement_that_would_take_more_than_linear_work_is_refused(String piece) {
        assertThat(isAccepted(
                        "SELECT * FROM one WHERE " + piece.repeat(8_000 / piece.length()) + "id = 'a'", List.of()))
                .isFalse();
    }
}
