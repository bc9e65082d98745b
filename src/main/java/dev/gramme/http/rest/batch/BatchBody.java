package dev.gramme.http.rest.batch;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import dev.gramme.api.Json;
import dev.gramme.http.Chunks;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.json.JsonLimits;
import dev.gramme.model.version.Bytes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The parsed body of a batch or a transaction: a JSON array of operations, or one operation on each line. The answers
 * are sent in the same form.
 *
 * @param operations one JSON object each. An operation's field {@code json}, the value to write, is kept as compact
 *     text, because a parsed tree could be 30 times as large
 * @param isLines whether each operation had a line
 */
record BatchBody(List<JsonObject> operations, boolean isLines) {
    /** Some Windows programs begin UTF-8 text with a byte order mark. The parser skips it. */
    private static final int BYTE_ORDER_MARK_BYTES = 3;

    /** The fields of all operations together, with those of their metadata. */
    private static final int MAX_FIELDS = 200_000;

    /** The memory of a field, without its text. */
    private static final int FIELD_BYTES = 150;

    /** Memory is reserved ahead for so many fields, because each reservation takes a lock. */
    private static final int FIELDS_PER_STEP = 16;

    /**
     * @param memory is called with each amount of heap memory that parsing needs, and throws if there is no room
     * @throws ProblemException if any of it is not JSON: then nothing is carried out
     */
    static BatchBody parse(Bytes body, LongConsumer memory) {
        byte[] json = body.array();
        int start = json.length > 2 && (json[0] & 0xFF) == 0xEF ? BYTE_ORDER_MARK_BYTES : 0;
        while (start < json.length && Character.isWhitespace(json[start])) {
            start++;
        }
        if (start == json.length) {
            throw invalid("the body has no operations");
        }
        boolean isLines = json[start] != '[';
        // Twice the body: once for the fields as strings, and once for the values as bytes.
        memory.accept(2L * json.length);
        Reader reader = new Reader(memory);
        if (isLines) {
            reader.lines(json);
        } else {
            reader.array(json);
        }
        if (reader.count > BatchResource.MAX_OPERATIONS) {
            throw tooLarge(reader.count + " operations; at most " + BatchResource.MAX_OPERATIONS + " are allowed");
        }
        return new BatchBody(reader.operations, isLines);
    }

    /** Reads operations up to the limit, and only counts further ones. */
    private static final class Reader {
        private final LongConsumer memory;
        private final List<JsonObject> operations = new ArrayList<>();
        private int count;
        private int fields;

        Reader(LongConsumer memory) {
            this.memory = memory;
        }

        void array(byte[] json) {
            try (JsonParser parser = Json.parser(json, 0, json.length)) {
                parser.nextToken();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    if (++count > BatchResource.MAX_OPERATIONS) {
                        parser.skipChildren();
                    } else if (parser.currentToken() == JsonToken.START_OBJECT) {
                        operations.add(object(parser, true));
                    } else {
                        throw invalid("operation " + count + " is not a JSON object");
                    }
                }
                if (parser.nextToken() != null) {
                    throw new JsonParseException(parser, "more text follows", parser.currentTokenLocation());
                }
            } catch (StreamConstraintsException e) {
                throw beyondLimit("operation " + count, e);
            } catch (IOException | NumberFormatException e) {
                throw invalid("the body is not a single JSON array" + JsonBody.place(e, false));
            }
        }

        void lines(byte[] json) {
            int line = 1;
            for (int from = 0; from < json.length; line++) {
                int to = from;
                boolean isBlank = true;
                while (to < json.length && json[to] != '\n') {
                    isBlank &= Character.isWhitespace(json[to++]);
                }
                if (!isBlank && ++count <= BatchResource.MAX_OPERATIONS) {
                    operations.add(line(json, from, to, line));
                }
                from = to + 1;
            }
        }

        private JsonObject line(byte[] json, int from, int to, int number) {
            try (JsonParser parser = Json.parser(json, from, to - from)) {
                if (parser.nextToken() == JsonToken.VALUE_NULL) {
                    throw invalid("line " + number + " is not a JSON object, but null");
                }
                JsonObject operation = parser.isExpectedStartObjectToken() ? object(parser, true) : null;
                if (operation == null || parser.nextToken() != null) {
                    throw invalid("line " + number
                            + " is not a single JSON object. If you send a file with curl, use --data-binary"
                            + " @FILE, because -d removes line breaks");
                }
                return operation;
            } catch (StreamConstraintsException e) {
                throw beyondLimit("line " + number, e);
            } catch (IOException | NumberFormatException e) {
                throw invalid("line " + number + " is not a JSON object" + JsonBody.place(e, true));
            }
        }

        private JsonObject object(JsonParser parser, boolean isOperation) throws IOException {
            JsonObject object = new JsonObject();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                if (++fields > MAX_FIELDS) {
                    throw tooLarge("more than " + MAX_FIELDS + " fields in its operations and their metadata");
                }
                if (fields % FIELDS_PER_STEP == 1) {
                    memory.accept((long) FIELDS_PER_STEP * FIELD_BYTES);
                }
                String name = parser.currentName();
                parser.nextToken();
                object.put(
                        name, isOperation && name.equals("json") ? Json.compact(parser) : field(parser, isOperation));
            }
            return object;
        }

        /** Returns a string, a number or an object, and null for any other type, which no field may have. */
        private @Nullable Object field(JsonParser parser, boolean mayBeObject) throws IOException {
            if (mayBeObject && parser.isExpectedStartObjectToken()) {
                return object(parser, false);
            }
            JsonToken token = parser.currentToken();
            parser.skipChildren();
            return token == JsonToken.VALUE_STRING
                    ? parser.getText()
                    : token.isNumeric() ? parser.getNumberValueExact() : null;
        }
    }

    /** Returns the bucket that an operation names, which may be invalid or empty. */
    String bucketOf(int index) {
        return operations.get(index).getValue("bucket") instanceof String bucket ? bucket : "";
    }

    /** @param answers as JSON, in the order of the operations */
    Reply answer(List<Chunks> answers) {
        Chunks body = new Chunks().add(isLines ? "" : "[");
        for (int i = 0; i < answers.size(); i++) {
            body.add(answers.get(i), 0).add(isLines ? "\n" : i + 1 < answers.size() ? "," : "");
        }
        body.add(isLines ? "" : "]");
        return Reply.of(200, Reply.Ending.OK)
                .body(isLines ? "application/x-ndjson" : "application/json", body)
                .header("Cache-Control", "no-store");
    }

    private static ProblemException tooLarge(String what) {
        return ProblemKind.BATCH_TOO_LARGE.failed("the batch has " + what);
    }

    private static ProblemException beyondLimit(String what, StreamConstraintsException limit) {
        return ProblemKind.BAD_BODY.failed(
                what + " " + JsonLimits.describe(limit),
                "Send such a value in the field text or base64 instead of json.");
    }

    private static ProblemException invalid(String detail) {
        return ProblemKind.BAD_BODY.failed(detail, "Send a JSON array of operations, or one JSON object on each line.");
    }
}
