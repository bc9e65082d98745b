package dev.gramme.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.api.ChangeList;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.watch.StreamApi;
import dev.gramme.tools.rest.ErrorStatusException;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.NamedBucket;
import dev.gramme.tools.table.TableClient;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Asks the nodes for a change stream. Except for {@link #locate}, it waits while no node answers. Thread-safe. */
final class NodeStreamApi implements StreamApi {
    private static final int WAIT_SECONDS = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(WAIT_SECONDS + 10);

    private final RestClient nodes;
    private final String bucket;
    private final TableClient tables;

    NodeStreamApi(RestClient nodes, NamedBucket source) {
        this.nodes = nodes;
        this.bucket = source.bucket();
        this.tables = TableClient.at(
                nodes, source.table() instanceof Table table ? table.name() : "", NodeStreamApi::retries);
    }

    static Retries retries() {
        return Retries.within(Retries.FOREVER).withWarning();
    }

    private String path(String position, boolean withValues) {
        return "/v1/changes/" + RestPaths.encodeBucket(bucket) + "?values=" + (withValues ? "json" : "false")
                + "&after=" + RestPaths.encode(position);
    }

    @Override
    public Bytes changes(String position, boolean withValues) {
        return bodyOf(nodes.sendIdempotent(
                path(position, withValues) + "&wait=" + WAIT_SECONDS, TIMEOUT, retries(), get -> get));
    }

    @Override
    public Bytes locate(String keyword, int shard) {
        HttpResponse<byte[]> response =
                nodes.send(path(keyword, true) + "&limit=0&shard=" + shard, TIMEOUT, get -> get);
        // The bucket has no stream, or one with fewer shards.
        if (response.statusCode() == 404 || response.statusCode() == 400) {
            throw new GoneException(ProblemText.describe(response), /* isEnd= */ false);
        }
        return bodyOf(response);
    }

    private static Bytes bodyOf(HttpResponse<byte[]> response) {
        return switch (response.statusCode()) {
            case 200 -> Bytes.of(response.body());
            case 410 ->
                throw new GoneException(
                        ProblemText.describe(response),
                        response.headers().firstValue(ChangeList.ENDED_HEADER).isPresent());
            default -> throw new ErrorStatusException(response);
        };
    }

    @Override
    public JsonNode records(String iterator, int limit) {
        try {
            return tables.call(
                    "GetRecords",
                    TableClient.object().put("ShardIterator", iterator).put("Limit", limit));
        } catch (TableClient.RefusedException e) {
            throw e.isGone() ? new GoneException(String.valueOf(e.getMessage()), /* isEnd= */ false) : e;
        }
    }

    /** Returns the number of shards in the stream of this position, which may have ended; 0 if that is unknown. */
    long shardsOf(String position) {
        return nodes.send(path(position, true) + "&limit=0", TIMEOUT, get -> get)
                .headers()
                .firstValueAsLong(ChangeList.SHARDS_HEADER)
                .orElse(0);
    }
}
