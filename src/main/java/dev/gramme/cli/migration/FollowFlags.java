package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.table.Table;
import dev.gramme.rate.TokenBucket;
import dev.gramme.tools.location.DynamoDbEndpoint;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The picocli mixin that names the source of {@code gramme import --follow}, and limits its load. */
final class FollowFlags {
    private static final Pattern SOURCE =
            Pattern.compile("(?:arn:[a-z-]+:dynamodb:([a-z0-9-]+):[^:]*:table/)?([\\w.-]{3,255})");
    private static final int MAX_PAGE_ITEMS = 250;

    @Option(
            names = "--follow",
            paramLabel = "SOURCE",
            description =
                    "Instead of a FILE, copy the DynamoDB table with this ARN, and apply its changes until its stream"
                            + " is disabled. A missing --table is created.")
    private @Nullable String source;

    @Option(
            names = "--source-endpoint",
            paramLabel = "URL",
            description = "With --follow, the address of a source outside AWS. SOURCE may then be a table's name.")
    private @Nullable String endpoint;

    @Option(
            names = "--read-capacity",
            paramLabel = "UNITS",
            defaultValue = "1000",
            description =
                    "With --follow, read capacity units per second to use at the source (default: ${DEFAULT-VALUE}).")
    private int capacity;

    boolean isGiven() {
        return source != null;
    }

    /** Returns what is wrong with the flags, or null. */
    @Nullable
    String conflict() {
        if (source == null) {
            return endpoint == null ? null : "--source-endpoint needs --follow";
        }
        if (!SOURCE.matcher(source).matches() || (endpoint == null && !source.startsWith("arn:"))) {
            return "--follow takes arn:aws:dynamodb:REGION:ACCOUNT:table/NAME, or with --source-endpoint a table's name";
        }
        return capacity >= 1 ? null : "--read-capacity must be at least 1";
    }

    SourceTable open(Duration giveUp) throws IOException {
        MatchResult parts =
                SOURCE.matcher(String.valueOf(source)).results().findFirst().orElseThrow();
        DynamoDbEndpoint transport = new DynamoDbEndpoint(endpoint, parts.group(1), System.getenv());
        String shown = "the source " + parts.group(2);
        // Only the first request warns, because throttling is normal later on.
        TableClient first = new TableClient(
                transport, parts.group(2), shown, () -> Retries.within(giveUp).withWarning());
        JsonNode found = first.call("DescribeTable", first.request()).path(Table.DESCRIPTION);
        if (found.path("KeySchema").isEmpty()) {
            throw new IOException(shown + " does not answer like DynamoDB. Check --source-endpoint");
        }
        if (endpoint == null && !found.path("TableArn").asText().equals(source)) {
            throw new IOException("the AWS credentials lead to "
                    + found.path("TableArn").asText() + ". Use those of the source's account");
        }
        TokenBucket units = new TokenBucket(capacity, System.nanoTime());
        // With items of 1 KiB, a page of each segment takes the capacity of one second.
        return new SourceTable(
                new TableClient(transport, parts.group(2), shown, () -> Retries.within(giveUp)),
                Math.clamp(capacity / 2, 1, MAX_PAGE_ITEMS),
                used -> pay(units, used));
    }

    private static void pay(TokenBucket units, long used) {
        try {
            TimeUnit.NANOSECONDS.sleep(units.take(used, System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
