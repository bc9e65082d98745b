package dev.gramme.http.dynamodb.request;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.Client;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.model.access.Permission;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.UsedTables;
import dev.gramme.model.table.Value;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request of DynamoDB's API, as the endpoint hands it to an operation. Besides the parameters, it offers the
 * permission checks for its sender and the reservation of memory for its answer.
 *
 * @param operation its name, such as PutItem
 * @param input its parameters
 * @param client the authenticated sender; null if the cluster has no access keys
 * @param authentication finds the client again, by the access keys that the node knows now
 * @param region the AWS region in the request's signature, which only appears in ARNs
 * @param idempotencyKey the same in all attempts of an SDK's call, and in no other request
 * @param attempt the number of this attempt at an SDK's call, from 1; 0 if the SDK does not tell
 * @param tables those whose items it uses
 */
public record Call(
        String operation,
        Input input,
        RoutingContext http,
        @Nullable Client client,
        Supplier<Client> authentication,
        String region,
        Bytes idempotencyKey,
        int attempt,
        UsedTables tables) {
    private static final Pattern ATTEMPT = Pattern.compile("attempt=([0-9]{1,9})");
    private static final Pattern RETRIES = Pattern.compile("^([0-9]{1,9})/");
    private static final Pattern ARN = Pattern.compile("arn:[^:]+:dynamodb:[^:]*:[^:]*:table/([a-zA-Z0-9_.-]{3,255})");

    /** Returns the id that all attempts at an SDK's call share; null if there is none. */
    public static @Nullable String invocationOf(HttpServerRequest request) {
        return sdkHeader(request, "invocation-id");
    }

    public static int attemptOf(HttpServerRequest request) {
        Matcher attempt = ATTEMPT.matcher(String.valueOf(sdkHeader(request, "request")));
        Matcher retries = RETRIES.matcher(String.valueOf(sdkHeader(request, "retry")));
        return attempt.find()
                ? Integer.parseInt(attempt.group(1))
                : retries.find() ? Integer.parseInt(retries.group(1)) + 1 : 0;
    }

    /** The SDK for PHP has a prefix of its own. An empty header counts as none. */
    private static @Nullable String sdkHeader(HttpServerRequest request, String name) {
        return Stream.of("amz-sdk-", "aws-sdk-")
                .map(prefix -> request.getHeader(prefix + name))
                .filter(value -> value != null && !value.isBlank())
                .findFirst()
                .orElse(null);
    }

    /** Whether an earlier attempt may have been carried out. */
    public boolean mayBeRetry() {
        return attempt != 1;
    }

    /**
     * Returns an id that all attempts of this call share: a hash of the idempotency key, formatted like a random
     * (version 4) UUID.
     */
    public String id() {
        return new StringBuilder(UUID.nameUUIDFromBytes(idempotencyKey.array()).toString())
                .replace(14, 15, "4")
                .toString();
    }

    /** Returns the name in the parameter TableName. AWS checks it before all others. */
    public String tableName() {
        Input.Member given = input.get("TableName").required();
        String name = nameIn(given.text());
        // An ARN is valid if it has matched. For a plain name, these calls note the violation that AWS would report,
        // which for an empty name depends on the operation.
        if (given.isGiven() && name.equals(given.text())) {
            if (name.isEmpty() && !operation.endsWith("Table")) {
                given.length(1, 1);
            } else {
                given.name();
            }
        }
        input.check();
        return name;
    }

    /** Returns the name of a table that is given by its name or its ARN. */
    public static String nameIn(String given) {
        Matcher arn = ARN.matcher(given);
        return arn.matches() ? arn.group(1) : given;
    }

    /**
     * Checks a permission. Access keys name tables as they name buckets, and a permission that is limited to a key
     * prefix applies to partition keys of the type string.
     *
     * @param partitionKey null for the whole table
     */
    public void require(Permission permission, String table, @Nullable Value partitionKey) {
        if (client != null) {
            client.require(permission, forAccess(table), beginning(partitionKey));
        }
    }

    /** The access key may have been rotated, removed or restricted since the request began. */
    public void requireAdminAgain(String table) {
        authentication.get().require(Permission.ADMIN, forAccess(table), Bytes.EMPTY);
    }

    /** @param partitionKey null for all */
    public boolean mayRead(String table, @Nullable Value partitionKey) {
        return client == null || client.may(Permission.READ, forAccess(table), beginning(partitionKey));
    }

    public boolean mayRead(Table table, Item item) {
        return mayRead(table.name(), item.get(table.key().hash().name()));
    }

    private static Bytes beginning(@Nullable Value partitionKey) {
        return partitionKey instanceof Value.Text text ? text.ordered() : Bytes.EMPTY;
    }

    /**
     * Returns the name under which a table's permissions are checked, normally its own. The check takes the name of a
     * table's bucket to mean that table. So a table whose own name looks like such a bucket would get the other table's
     * permissions, and is checked by the prefix of its own buckets instead.
     */
    private static String forAccess(String table) {
        return TableBuckets.tableOf(table, Stream::empty).equals(table) ? table : TableBuckets.prefix(table);
    }

    public void noteRead(GetOutcome outcome) {
        if (outcome instanceof GetOutcome.Read read && !read.isConfirmed()) {
            http.put(Reply.UNCONFIRMED, true);
        }
    }

    /** Names the tables under which the doctor shows the failure of this call. */
    public void noteFailure() {
        JsonNode named = input.get("TableName").json();
        OperationOutcomes.failsIn(http, named.isTextual() ? List.of(nameIn(named.asText())) : tables.names());
    }

    /** Whether owners have confirmed all reads that were noted. */
    public boolean isConfirmed() {
        return http.get(Reply.UNCONFIRMED) == null;
    }

    public BodyMemory.Share memory() {
        return BodyMemory.of(http);
    }

    /** The memory of an operation that only reads. */
    public BodyMemory.Share memoryForReads() {
        return memory().forReads();
    }

    /** Returns an item for the answer; null if the memory has no room for it. */
    public @Nullable JsonNode shownIfRoom(Item item) {
        Bytes json = WireItems.bytes(item);
        // Twice the size, because the JSON is copied once more when the answer is encoded.
        return memoryForReads().takeItem(2L * json.size()) ? StoredItems.raw(json) : null;
    }

    /** @throws ProblemException if the memory has no room for the item */
    public JsonNode shown(Item item) {
        return Optional.ofNullable(shownIfRoom(item)).orElseThrow(BodyMemory::exhausted);
    }

    /** Whether the client may do anything with the table, and so know of it. */
    public boolean maySee(String table) {
        return maySee(client, table);
    }

    public static boolean maySee(@Nullable Client client, String table) {
        return client == null
                || Stream.of(Permission.READ, Permission.WRITE, Permission.ADMIN)
                        .anyMatch(permission -> client.mayForSome(permission, forAccess(table)));
    }

    public void requireToSee(String table) {
        if (!maySee(table)) {
            OperationOutcomes.failsIn(http, List.of(table));
            require(Permission.READ, table, null);
        }
    }

    public void require(Permission permission, Table table, Item item) {
        require(permission, table.name(), item.get(table.key().hash().name()));
    }

    /** Counts the parts of a batch or a transaction towards the rate limit of the access key. */
    public void countOperations(int count) {
        if (client != null) {
            client.addOperations(count);
        }
    }
}
