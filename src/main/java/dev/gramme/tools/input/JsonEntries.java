package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of a JSON input whose objects are in an array, or may span several lines. After a syntax error it
 * can't find the next object, so inputs with one object per line are read by {@link Lines} instead.
 */
final class JsonEntries implements EntryReader {
    private final JsonParser parser;
    private final JsonSource source;
    private final ObjectReader objects;

    JsonEntries(Reader in, JsonSource source, ObjectReader objects) throws IOException {
        this.objects = objects;
        this.source = source;
        parser = JsonKeyValue.JSON.createParser(in);
    }

    @Override
    public @Nullable ImportEntry next() throws IOException {
        try {
            do {
                parser.nextToken();
            } while (isAroundEntries());
            return parser.currentToken() == null
                    ? null
                    : objects.read(parser, parser.currentTokenLocation().getLineNr());
        } catch (WrongEncodingException | BadEntryException e) {
            throw e;
        } catch (IllegalArgumentException e) {
            throw new BadEntryException(parser.currentLocation().getLineNr(), JsonKeyValue.firstLine(e));
        } catch (IOException e) {
            long line = parser.currentLocation().getLineNr();
            throw new IOException("line " + line + ": " + JsonKeyValue.firstLine(e), e);
        }
    }

    /** Whether the current token stands before, between or after the entries. */
    private boolean isAroundEntries() {
        JsonToken token = parser.currentToken();
        JsonStreamContext context = parser.getParsingContext();
        if (source == JsonSource.ETCD_ANSWER && token != null) {
            JsonStreamContext list = context.getParent();
            return token != JsonToken.START_OBJECT
                    || !list.inArray()
                    || !"kvs".equals(list.getParent().getCurrentName());
        }
        return token == JsonToken.END_ARRAY
                || token == JsonToken.START_ARRAY && context.getParent().inRoot();
    }
}
