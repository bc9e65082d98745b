package dev.gramme.protocol.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.table.HandlerAnswer;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.watch.BatchDelivery.Reply;
import dev.gramme.protocol.watch.FakeStream.Change;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A handler and the proxies before it. Its successes and partial failures are those that the Lambda Developer Guide
 * lists under "Configuring partial batch response with DynamoDB and Lambda", and some misspellings of them. Its errors
 * are those of Lambda's runtime interface emulator, of the Invoke API, and of ordinary web servers.
 */
final class FakeHandler {
    /** The batch of the latest request. */
    List<Change> latest = List.of();
    /** Whether the handler has looked at that batch and rejected it, as opposed to being out of order. */
    boolean hasRefused;
    /** Whether it is still at work on that batch. */
    boolean isBusy;

    private final Chance chance;
    private final FakeStream stream;
    private final int maxBytes;
    private final int aboveMaxBytes;
    private long outageEndNanos;
    private Reply outage = new Reply.Unreachable("refused");

    FakeHandler(Chance chance, FakeStream stream) {
        this.chance = chance;
        this.stream = stream;
        this.maxBytes = chance.oneOf(WatchSimulation.MAX_EVENT_BYTES, 5 * WatchSimulation.MAX_EVENT_BYTES, 1 << 30);
        this.aboveMaxBytes = chance.oneOf(413, 504, 0);
    }

    Reply post(String body, Duration timeout) {
        JsonNode json = StoredItems.parse(Bytes.utf8(body));
        List<JsonNode> events = json.path(json.has("Records") ? "Records" : "changes")
                .valueStream()
                .toList();
        latest = events.stream().map(stream::changeOf).toList();
        hasRefused = false;
        isBusy = false;
        checkOrder();
        chance.passUpTo(TimeUnit.MILLISECONDS.toNanos(200));
        if (isOut()) {
            return outage;
        }
        if (latest.stream().mapToInt(change -> change.bytes).sum() > maxBytes) {
            hasRefused = aboveMaxBytes == 413;
            return aboveMaxBytes == 0 ? new Reply.Disconnected("reset") : answer(aboveMaxBytes, "");
        }
        Reply reply = process(events);
        if (chance.of(Fault.LOST_ANSWERS)) {
            hasRefused = false;
            isBusy = chance.below(3) == 0;
            chance.nowNanos += isBusy ? timeout.toNanos() : 0;
            return isBusy ? new Reply.TimedOut() : chance.oneOf(new Reply.Disconnected("closed"), answer(504, ""));
        }
        return reply;
    }

    /** No event may overtake an earlier one of its shard. */
    private void checkOrder() {
        List<Change> all = latest.getFirst().log.changes;
        assertThat(all.subList(0, all.indexOf(latest.getLast())))
                .filteredOn(change -> !change.isSettled && !latest.contains(change))
                .as("events that %s has passed over", latest)
                .isEmpty();
        assertThat(latest.stream().map(all::indexOf).toList()).isSorted();
    }

    private boolean isOut() {
        if (chance.of(Fault.HANDLER_OUTAGES)) {
            outageEndNanos = chance.nowNanos + TimeUnit.SECONDS.toNanos(chance.oneOf(1, 20, 200));
            outage = chance.oneOf(
                    new Reply.Unreachable("refused"),
                    new Reply.Disconnected("closed"),
                    answer(chance.oneOf(302, 401, 403, 404, 502, 503, 504), "<html>error</html>"),
                    answer(403, "{\"message\":\"The security token included in the request is expired\"}"),
                    answer(chance.oneOf(200, 502), "{\"errorType\":\"Runtime.ImportModuleError\"}"),
                    new Reply.Answered(new HandlerAnswer(429, false, Bytes.utf8("{}")), chance.below(5_000)));
        }
        return chance.nowNanos < outageEndNanos;
    }

    /** Handles the events up to the first failure. One that is reported as handled is never lost. */
    private Reply process(List<JsonNode> events) {
        for (int index = 0; index < events.size(); index++) {
            Change change = latest.get(index);
            if (change.isPoison || chance.of(Fault.PASSING_FAILURES)) {
                hasRefused = true;
                JsonNode event = events.get(index);
                return failure(event.path("position")
                        .asText(event.at("/dynamodb/SequenceNumber").asText()));
            }
            change.isSettled = true;
        }
        return answer(
                chance.oneOf(200, 200, 202),
                chance.oneOf(
                        "",
                        "null",
                        "{}",
                        "OK",
                        "\"done\"",
                        "{\"batchItemFailures\":[]}",
                        "{\"batchItemFailures\":null}",
                        "{\"BatchItemFailures\":[],\"ErrorMessage\":\"\"}",
                        "{\"statusCode\":200,\"body\":\"ok\"}"));
    }

    private Reply failure(String id) {
        String error = "{\"errorMessage\":\"'NewImage'\",\"errorType\":\"KeyError\"}";
        String partial = chance.oneOf(
                        "{'batchItemFailures':[{'itemIdentifier':'ID'}]}",
                        "{'BatchItemFailures':[{'ItemIdentifier':'ID'}]}",
                        "{'batch_item_failures':[{'item_identifier':'ID'}]}",
                        "{'batchItemFailures':[{'itemIdentifier':''}]}",
                        "{'batchItemFailures':[{'itemIdentifier':null}]}",
                        "{'batchItemFailures':[{'id':'ID'}]}",
                        "{'batchItemFailures':['ID']}",
                        "'{\\'batchItemFailures\\':[{\\'itemIdentifier\\':\\'ID\\'}]}'",
                        "{'statusCode':200,'body':{'batchItemFailures':[{'itemIdentifier':'ID'}]}}")
                .replace('\'', '"')
                .replace("ID", id);
        String body = chance.oneOf(error, partial);
        if (body.startsWith("{") && chance.of(Fault.CUT_OFF_ANSWERS)) {
            return answer(200, body.substring(0, 1 + chance.below(body.length() - 1)));
        }
        return switch (chance.below(8)) {
            case 0 -> answer(chance.oneOf(400, 422, 500), chance.oneOf("", "no"));
            case 1 -> answer(502, "{\"errorType\":\"Runtime.ExitError\"}");
            case 2 -> answer(200, "Task timed out after 3.00 seconds");
            case 3 -> new Reply.Answered(new HandlerAnswer(200, true, Bytes.utf8("{}")), 0);
            default -> answer(200, body);
        };
    }

    static Reply answer(int status, String body) {
        return new Reply.Answered(new HandlerAnswer(status, false, Bytes.utf8(body)), 0);
    }
}
