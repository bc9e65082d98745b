package dev.gramme.client.transport;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Writes the body of {@code POST /v1/batch} and reads its response, each in one pass. */
final class BatchJson {
    private BatchJson() {}

    static byte[] write(List<Operation> operations) {
        int bytes = 0;
        for (Operation operation : operations) {
            bytes += operation.size() + (operation.isWrite() ? 256 : 64);
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream(bytes);
        try (JsonGenerator json = Answer.JSON.createGenerator(body)) {
            json.writeStartArray();
            for (Operation operation : operations) {
                write(operation, json);
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return body.toByteArray();
    }

    private static void write(Operation operation, JsonGenerator json) throws IOException {
        json.writeStartObject();
        for (Map.Entry<String, JsonNode> field : operation.fields().properties()) {
            json.writeFieldName(field.getKey());
            JsonNode value = field.getValue();
            if (value.isTextual()) {
                // Given a string, Jackson would write twelve bytes of escapes for an emoji.
                byte[] text = value.textValue().getBytes(StandardCharsets.UTF_8);
                json.writeUTF8String(text, 0, text.length);
            } else if (value.isBinary()) {
                byte[] base64 = Base64.getEncoder().encode(value.binaryValue());
                json.writeRawUTF8String(base64, 0, base64.length);
            } else {
                json.writeTree(value);
            }
        }
        if (!operation.attempt().isEmpty()) {
            json.writeStringField("attempt", operation.attempt());
        }
        json.writeEndObject();
    }

    /** Returns no answers unless the body is an array of objects. */
    static List<Answer> read(String node, byte[] body) {
        List<Answer> answers = new ArrayList<>();
        try (JsonParser json = Answer.JSON.createParser(body)) {
            boolean isArray = json.nextToken() == JsonToken.START_ARRAY;
            while (isArray && json.nextToken() == JsonToken.START_OBJECT) {
                answers.add(read(node, json));
            }
            return json.currentToken() == JsonToken.END_ARRAY ? answers : List.of();
        } catch (IOException notJson) {
            return List.of();
        }
    }

    private static Answer read(String node, JsonParser json) throws IOException {
        int status = Answer.LOST;
        ObjectNode fields = Answer.JSON.createObjectNode();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            boolean isString = json.nextToken() == JsonToken.VALUE_STRING;
            switch (name) {
                case "status" -> status = json.getIntValue();
                case "bucket", "key", "keyBase64", "sort", "sortBase64", "lastModified", "idempotencyKey" ->
                    json.skipChildren();
                default -> fields.set(name, isString ? fields.textNode(json.getText()) : Answer.JSON.readTree(json));
            }
        }
        return new Answer(node, status, fields, null);
    }
}
