package dev.gramme.protocol.watch;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import dev.gramme.model.json.ClientJsonFactory;
import dev.gramme.model.version.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Splits the answer of {@code GET /v1/changes} into its events. */
final class ChangesJson {
    /** Has no limits, because a value that was just within the node's limits is nested three levels deeper here. */
    private static final JsonFactory JSON = new ClientJsonFactory(new JsonFactoryBuilder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(StreamWriteConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build()));

    private ChangesJson() {}

    /** Positions that the answer lacks are empty. */
    static ShardRead.Events parse(Bytes answer) {
        List<StreamEvent> events = new ArrayList<>();
        boolean hasChanges = false;
        String next = "";
        try (JsonParser parser = JSON.createParser(answer.array())) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("changes")) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        events.add(read(parser));
                    }
                    // The loop also ends at an element that is no object. Such a list is not what a node sends.
                    hasChanges = parser.currentToken() == JsonToken.END_ARRAY;
                } else if (name.equals("next")) {
                    next = parser.getText();
                }
                parser.skipChildren();
            }
        } catch (IOException e) {
            throw new IncompleteAnswerException("it is not complete JSON");
        }
        if (!hasChanges) {
            throw new IncompleteAnswerException("it has no list of changes");
        }
        return new ShardRead.Events(events, next);
    }

    /** Numbers are copied as text, because no Java type holds all that JSON allows. */
    private static StreamEvent read(JsonParser parser) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        String position = "";
        try (JsonGenerator out = JSON.createGenerator(line)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                // The value inside the event may have a field of the same name, at a greater depth.
                if (depth == 1
                        && token == JsonToken.VALUE_STRING
                        && parser.currentName().equals("position")) {
                    position = parser.getText();
                }
                if (token.isNumeric()) {
                    out.writeNumber(parser.getText());
                } else {
                    out.copyCurrentEvent(parser);
                }
            } while (depth > 0 && parser.nextToken() != null);
        }
        return new StreamEvent(Bytes.of(line.toByteArray()), position, position);
    }
}
