package dev.gramme.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.text.Units;
import dev.gramme.tools.rest.ProblemText;
import dev.gramme.tools.rest.RestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Sends a batch of an {@link Import} to {@code POST /v1/batch}, with the next operation of each {@link EntryWrite},
 * and returns an answer for each. Thread-safe. A {@code EntryWrite} imports one entry of the input, by one or more
 * gets and puts. An answer is a JSON object with the HTTP status of that operation.
 */
final class OperationBatches {
    static final int TOO_LARGE = 413;
    private static final int UNAVAILABLE = 503;
    /** The largest batch that a node accepts. */
    private static final int MAX_BYTES = 16 << 20;

    private static final JsonFactory JSON = new JsonFactory();

    private final RestClient restClient;
    private final String path;
    private final Duration timeout;
    private final AtomicLong sent = new AtomicLong();
    private final AbandonedWrites abandoned = new AbandonedWrites();

    /**
     * @param query of each request, with its question mark
     * @param timeout how long to wait for a node that carries out one operation
     */
    OperationBatches(RestClient restClient, String query, Duration timeout) {
        this.restClient = restClient;
        this.path = "/v1/batch" + query;
        this.timeout = timeout.multipliedBy(2);
    }

    /**
     * Asks another node each time, because one that is cut off from the others keeps answering 503.
     *
     * @return the answers in the same order; if the node refused the whole batch, each is that refusal
     * @throws dev.gramme.tools.rest.RestClient.RequestFailedException if no node answered
     */
    List<JsonNode> send(List<EntryWrite> writes) throws InterruptedException {
        byte[] body = body(writes);
        if (body.length > MAX_BYTES) {
            return writes.size() > 1 ? sendHalves(writes) : List.of(tooLarge(writes.getFirst()));
        }
        abandoned.awaitEarlierEntries(writes);
        long timeoutNanos = System.nanoTime() + timeout.toNanos();
        HttpResponse<byte[]> response = restClient
                .send(
                        path,
                        sent.getAndIncrement(),
                        timeout,
                        request -> request.header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(body)),
                        () -> {
                            abandoned.add(writes, timeoutNanos);
                            return true;
                        })
                .response();
        if (response.statusCode() == TOO_LARGE && writes.size() > 1) {
            // A proxy may have a lower size limit than the nodes.
            return sendHalves(writes);
        }
        if (response.statusCode() != 200) {
            return Collections.nCopies(writes.size(), refused(response));
        }
        JsonNode answers = RestClient.parse(response.body());
        return IntStream.range(0, writes.size())
                .mapToObj(answers::path)
                .map(OperationBatches::refusedUnlessConfirmed)
                .toList();
    }

    /** An unconfirmed get can't tell which values to keep or replace, so it is repeated. */
    private static JsonNode refusedUnlessConfirmed(JsonNode answer) {
        return answer.has("unconfirmed") ? refused(UNAVAILABLE, "no owner of the key can be reached") : answer;
    }

    private List<JsonNode> sendHalves(List<EntryWrite> writes) throws InterruptedException {
        int half = writes.size() / 2;
        List<JsonNode> answers = new ArrayList<>(send(writes.subList(0, half)));
        answers.addAll(send(writes.subList(half, writes.size())));
        return answers;
    }

    private static JsonNode tooLarge(EntryWrite write) {
        return refused(
                TOO_LARGE,
                "it has " + Units.bytes(write.entry().bytes())
                        + ", which is too large for a value. Split it over several keys, or compress it");
    }

    private static byte[] body(List<EntryWrite> writes) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(256 * writes.size());
        try (JsonGenerator json = JSON.createGenerator(body)) {
            json.writeStartArray();
            for (EntryWrite write : writes) {
                write.writeOperation(json);
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return body.toByteArray();
    }

    private static JsonNode refused(HttpResponse<byte[]> response) {
        return refused(response.statusCode(), ProblemText.describe(response));
    }

    private static JsonNode refused(int status, String why) {
        ObjectNode problem = JsonNodeFactory.instance.objectNode().put("title", why);
        return JsonNodeFactory.instance.objectNode().put("status", status).set("problem", problem);
    }
}
