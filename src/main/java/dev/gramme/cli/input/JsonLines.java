package dev.gramme.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads one JSON object per line, so that a broken one does not affect the others. Skips blank lines. */
final class JsonLines implements RecordReader {
    private final Lines lines;
    private final ObjectReader objects;
    private final Set<String> leftOut = new TreeSet<>();
    private long number;

    JsonLines(Lines lines, ObjectReader objects) {
        this.lines = lines;
        this.objects = objects;
    }

    @Override
    public @Nullable ImportRecord next() throws IOException {
        String line = lines.next();
        while (line != null && line.isBlank()) {
            line = lines.next();
        }
        if (line == null) {
            return null;
        }
        try (JsonParser parser = JsonKeyValue.JSON.createParser(line)) {
            parser.nextToken();
            ImportRecord record = objects.read(parser, leftOut, number + 1, lines.number());
            if (parser.nextToken() != null) {
                throw new BadRecordException(
                        lines.number(),
                        "there is more than one object on this line. If files were joined, add a line break between them");
            }
            number++;
            return record;
        } catch (BadRecordException e) {
            throw e;
        } catch (IOException | IllegalArgumentException e) {
            throw new BadRecordException(lines.number(), JsonKeyValue.firstLine(e));
        }
    }

    @Override
    public Set<String> fieldsLeftOut() {
        return leftOut;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
