package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/**
 * Sends requests of DynamoDB's API for one table, as an SDK does: all attempts have the same invocation id. An item has
 * the key {@code id}, a set {@code tags} with the names of the writes that made it, and a number {@code amount}.
 */
record TableRequests(Clients clients, String table, boolean isAlwaysWritable) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    void createTable() {
        JsonObject create = new JsonObject("""
                {"BillingMode":"PAY_PER_REQUEST", "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}],
                 "Tags":[{"Key":"gramme:always-writable","Value":"%b"}]}""".formatted(isAlwaysWritable));
        // If the outcome of an earlier call was unknown, the table may be there already.
        insist(
                "CreateTable",
                create,
                answer -> answer.status() == 200 || errorOf(answer).equals("ResourceInUseException"));
    }

    /** Returns the answers to all attempts. */
    List<Answer> send(String operation, JsonObject request) {
        String invocation = UUID.randomUUID().toString();
        String body = request.copy().put("TableName", table).encode();
        AtomicInteger attempts = new AtomicInteger();
        return clients.send(
                "/",
                !isAlwaysWritable || request.containsKey("ConsistentRead"),
                http -> Clients.withJson(http, "POST", body)
                        .setHeader("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .header("amz-sdk-invocation-id", invocation)
                        .header("amz-sdk-request", "attempt=" + attempts.incrementAndGet()),
                TableRequests::unserved);
    }

    /** Repeats a call until its last answer is the wanted one, and returns that answer. */
    Answer insist(String operation, JsonObject request, Predicate<Answer> isWanted) {
        return Awaitility.await(operation + " " + request)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .until(() -> send(operation, request).getLast(), isWanted);
    }

    /** Words the errors that faults explain as the REST API does. */
    private static List<Answer> unserved(Answer answer) {
        String error = errorOf(answer);
        boolean isExcused = switch (error) {
            case "ServiceUnavailable", "ThrottlingException" -> true;
            case "InternalServerError" -> !answer.body().contains("unexpectedly");
            default -> false;
        };
        if (isExcused) {
            String problem = JsonObject.of("type", error).encode();
            return List.of(new Answer(answer.asked(), answer.beganNanos(), answer.endedNanos(), 503, problem, "", ""));
        }
        return isRefused(answer) || error.equals("ResourceInUseException") ? List.of() : List.of(answer);
    }

    static boolean isRefused(Answer answer) {
        return errorOf(answer).equals("ConditionalCheckFailedException");
    }

    private static String errorOf(Answer answer) {
        return answer.body().startsWith("{")
                ? Values.json(answer.body()).path("__type").asText().replaceFirst(".*#", "")
                : "";
    }

    static JsonObject withKey(String id) {
        return JsonObject.of("Key", JsonObject.of("id", JsonObject.of("S", id)));
    }

    static JsonObject read(String id) {
        return withKey(id).put("ConsistentRead", true);
    }

    /** Returns an update that adds a name and an amount to an item. */
    static JsonObject add(String id, String name, int amount) {
        return withKey(id)
                .put("UpdateExpression", "ADD tags :name, amount :amount")
                .put("ExpressionAttributeValues", JsonObject.of(":name", set(Set.of(name)), ":amount", number(amount)));
    }

    static JsonObject set(Set<String> names) {
        return JsonObject.of("SS", List.copyOf(names));
    }

    static JsonObject number(int amount) {
        return JsonObject.of("N", Integer.toString(amount));
    }

    /** Returns the names in the item that an answer shows; none if it shows no item. */
    static Set<String> namesIn(Answer answer) {
        Set<String> names = new TreeSet<>();
        itemIn(answer).at("/tags/SS").forEach(name -> names.add(name.asText()));
        return names;
    }

    static int amountIn(Answer answer) {
        return itemIn(answer).at("/amount/N").asInt();
    }

    private static JsonNode itemIn(Answer answer) {
        JsonNode json = Values.json(answer.body());
        return json.path(json.has("Item") ? "Item" : "Attributes");
    }
}
