package dev.gramme.http.rest.kv;

import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import dev.gramme.api.Json;
import dev.gramme.http.Problem;
import dev.gramme.http.ProblemException;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.version.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The operations of a batch: a JSON array, or one object a line. The answers come in the same form.
 *
 * @param isLines whether each operation had a line
 */
record BatchBody(List<JsonObject> operations, boolean isLines) {
    /** Windows begins UTF-8 with a mark. The parser skips it. */
    private static final int BYTE_ORDER_MARK_BYTES = 3;

    /** @throws ProblemException if any of it is not JSON: then nothing is carried out */
    static BatchBody parse(Bytes body) {
        byte[] json = body.array();
        int start = json.length > 2 && (json[0] & 0xFF) == 0xEF ? BYTE_ORDER_MARK_BYTES : 0;
        while (start < json.length && Character.isWhitespace(json[start])) {
            start++;
        }
        if (start == json.length) {
            throw invalid("the body has no operations");
        }
        boolean isLines = json[start] != '[';
        List<JsonObject> operations = isLines ? lines(json) : array(json);
        if (operations.size() > BatchResource.MAX_OPERATIONS) {
            String detail = "the batch has " + operations.size() + " operations; at most "
                    + BatchResource.MAX_OPERATIONS + " are allowed";
            throw Problem.of(ProblemKind.BATCH_TOO_LARGE, detail)
                    .withOutcome(Problem.FAILED)
                    .toException();
        }
        return new BatchBody(operations, isLines);
    }

    private static List<JsonObject> array(byte[] json) {
        List<?> array;
        try {
            array = Json.read(json, 0, json.length, List.class);
        } catch (IOException e) {
            throw invalid("the body is not a single JSON array" + JsonBody.place(e, false));
        }
        List<JsonObject> operations = new ArrayList<>(array.size());
        for (Object element : array) {
            if (!(element instanceof Map<?, ?> operation)) {
                throw invalid("operation " + (operations.size() + 1) + " is not a JSON object");
            }
            operations.add(operation(operation));
        }
        return operations;
    }

    @SuppressWarnings("unchecked") // The names in a JSON object are texts.
    private static JsonObject operation(Map<?, ?> json) {
        return new JsonObject((Map<String, Object>) json);
    }

    private static List<JsonObject> lines(byte[] json) {
        List<JsonObject> operations = new ArrayList<>();
        int line = 1;
        for (int from = 0; from < json.length; line++) {
            int to = from;
            boolean isBlank = true;
            while (to < json.length && json[to] != '\n') {
                isBlank &= Character.isWhitespace(json[to++]);
            }
            if (!isBlank) {
                Map<?, ?> operation;
                try {
                    operation = Json.read(json, from, to - from, Map.class);
                } catch (IOException e) {
                    throw notOneObject(line, e);
                }
                if (operation == null) {
                    throw invalid("line " + line + " is not a JSON object, but null");
                }
                operations.add(operation(operation));
            }
            from = to + 1;
        }
        return operations;
    }

    private static ProblemException notOneObject(int line, IOException e) {
        boolean isJson = e instanceof MismatchedInputException;
        return invalid(
                isJson
                        ? "line " + line
                                + " is not a single JSON object. Did curl join the lines of a file? Its -d does:"
                                + " use --data-binary @FILE"
                        : "line " + line + " is not a JSON object" + JsonBody.place(e, true));
    }

    /** @param answers in the order of the operations */
    Reply answer(List<JsonObject> answers) {
        Buffer body = Buffer.buffer();
        if (isLines) {
            answers.forEach(answer -> body.appendBuffer(answer.toBuffer()).appendString("\n"));
        } else {
            body.appendBuffer(new JsonArray(answers).toBuffer());
        }
        return Reply.of(200, Reply.Ending.OK)
                .body(isLines ? "application/x-ndjson" : "application/json", body.getBytes())
                .header("Cache-Control", "no-store");
    }

    private static ProblemException invalid(String detail) {
        return Problem.of(ProblemKind.BAD_BODY, detail)
                .withHint("Send a JSON array of operations, or one JSON object on each line.")
                .withOutcome(Problem.FAILED)
                .toException();
    }
}
