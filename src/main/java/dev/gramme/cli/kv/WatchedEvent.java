package dev.gramme.cli.kv;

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

/**
 * An event of a change stream, as {@code gramme watch} prints it.
 *
 * @param line compact JSON
 * @param id by which a handler reports its failure
 * @param position after the event
 */
record WatchedEvent(Bytes line, String id, String position) {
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

    static List<WatchedEvent> allIn(byte[] answer) throws IOException {
        List<WatchedEvent> events = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(answer)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                boolean areEvents = parser.currentName().equals("changes");
                parser.nextToken();
                while (areEvents && parser.nextToken() == JsonToken.START_OBJECT) {
                    events.add(read(parser));
                }
                parser.skipChildren();
            }
        }
        return events;
    }

    /** Numbers are copied as text, because no Java type holds all that JSON allows. */
    private static WatchedEvent read(JsonParser parser) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        String position = "";
        try (JsonGenerator out = JSON.createGenerator(line)) {
            int depth = 0;
            do {
                JsonToken token = parser.currentToken();
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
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
        return new WatchedEvent(Bytes.of(line.toByteArray()), position, position);
    }
}
