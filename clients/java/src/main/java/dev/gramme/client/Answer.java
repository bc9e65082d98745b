package dev.gramme.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A node's response to a request, or to one operation. Either way, {@code fields} are named as in a batch. */
record Answer(String node, int status, JsonNode fields) {
    static final ObjectMapper JSON = new ObjectMapper();

    /** The body of a success becomes the field {@code base64}. */
    static Answer of(String node, HttpResponse<byte[]> response) {
        ObjectNode fields = JSON.createObjectNode();
        response.headers().firstValue("Gramme-Context").ifPresent(context -> fields.put("context", context));
        if (response.statusCode() < 300) {
            fields.put("base64", response.body());
        } else if (response.statusCode() == 300) {
            fields.set("siblings", parse(response.body()).path("siblings"));
        } else {
            fields.set("problem", parse(response.body()));
            response.headers().firstValue("Retry-After").ifPresent(seconds -> fields.put("retryAfter", seconds));
            response.headers().firstValue("Gramme-Stream-Ended").ifPresent(any -> fields.put("streamEnded", true));
        }
        return new Answer(node, response.statusCode(), fields);
    }

    /** Stands for a response that has not come. */
    static Answer none(String node, boolean mayHaveArrived, String why) {
        ObjectNode fields = JSON.createObjectNode();
        fields.putObject("problem").put("title", why).put("outcome", mayHaveArrived ? "indeterminate" : "failed");
        return new Answer(node, Attempts.LOST, fields);
    }

    private static JsonNode parse(byte[] json) {
        try {
            return JSON.readTree(json);
        } catch (IOException notJson) {
            return JSON.missingNode();
        }
    }

    /** Returns the bytes of a value or a sibling. */
    static byte[] bytes(JsonNode value) {
        try {
            return value.has("text")
                    ? value.get("text").asText().getBytes(StandardCharsets.UTF_8)
                    : value.required(value.has("value") ? "value" : "base64").binaryValue();
        } catch (IOException e) {
            throw new IllegalStateException("a node sent invalid Base64", e);
        }
    }

    /** Returns the body of a success as JSON; a missing node if it is something else. */
    JsonNode json() {
        return parse(bytes(fields));
    }

    /** Returns an answer for each operation of a batch. An error of the whole batch stands for each of them. */
    List<Answer> split(int operations) {
        JsonNode all = status == 200 ? json() : JSON.missingNode();
        List<Answer> answers = new ArrayList<>();
        if (all.isArray() && all.size() == operations) {
            all.forEach(each -> answers.add(new Answer(node, each.path("status").asInt(Attempts.LOST), each)));
        } else {
            Answer whole = status > 300 ? this : none(node, true, "the response is not that of a Gramme node");
            answers.addAll(Collections.nCopies(operations, whole));
        }
        // The other operations may be to blame, so this one deserves another attempt.
        answers.replaceAll(a -> a.status == 413 && operations > 1 ? none(node, false, a.describe()) : a);
        return answers;
    }

    /** Whether the key has no value. A 404 of a proxy, or for a wrong path, does not say that. */
    boolean isAbsent() {
        return status == 404 && problem("type").equals("urn:gramme:problem:key-not-found");
    }

    String problem(String member) {
        return fields.path("problem").path(member).asText("");
    }

    String describe() {
        String title = problem("title").isEmpty() ? "HTTP " + status : problem("title");
        return problem("detail").isEmpty() ? title : title + ": " + problem("detail") + ". " + problem("hint");
    }

    /** Returns the {@code key} or the {@code sort} of an entry in a listing or a stream; empty if it has none. */
    static String name(JsonNode entry, String field) {
        if (!entry.has(field) && entry.has(field + "Base64")) {
            throw new IllegalStateException("the key " + entry.get(field + "Base64")
                    + " (Base64) is not UTF-8 text. Use the HTTP API for binary keys");
        }
        return entry.path(field).asText("");
    }
}
