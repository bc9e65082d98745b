package dev.gramme.cli.input;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads an export of DynamoDB in its own JSON: one object with an {@code Item} on each line. */
public final class TableItems implements RecordReader {
    private final Lines lines;
    private final Table table;
    private long number;

    public TableItems(Text text, Table table) throws IOException {
        this.lines = new Lines(text.reader());
        this.table = table;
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
        JsonNode json = StoredItems.parse(Bytes.utf8(line)).path("Item");
        if (!json.isObject()) {
            throw new BadRecordException(
                    lines.number(),
                    "not an object with an \"Item\", as in a full export in the format DYNAMODB_JSON. Convert the output of a scan with: jq -c '{Item: .Items[]}' FILE");
        }
        try {
            Item item = WireItems.item(json);
            table.checkItem(item);
            FullName name = table.nameOf(item);
            RecordValue value = new RecordValue(
                    StoredItems.encode(item).array(),
                    StoredItems.CONTENT_TYPE,
                    "",
                    Collections.emptySortedMap(),
                    null,
                    null);
            return new ImportRecord(
                    ++number, lines.number(), name.key().array(), name.sort().array(), List.of(value), false);
        } catch (Refusal refused) {
            throw new BadRecordException(lines.number(), String.valueOf(refused.getMessage()));
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
