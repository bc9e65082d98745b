package dev.gramme.tools.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.text.Printable;
import dev.gramme.model.version.Bytes;
import java.io.IOException;

/**
 * Reads a file of DynamoDB items for {@code gramme import --table}. Each item is an object in DynamoDB JSON, such as
 * {@code {"Item":{"id":{"S":"ann"}}}}. It is checked against the table, and becomes an entry with the key and the
 * encoding that DynamoDB's API would have stored.
 */
public final class DynamoDbItems {
    private DynamoDbItems() {}

    public static EntryReader reader(Text text, Table table) throws IOException {
        refuseIon(text);
        ObjectReader items = (parser, line) -> read(parser, table, line);
        String first = text.head().strip().lines().findFirst().orElse("{}").strip();
        if (!text.head().contains("{") && !first.startsWith("[") && !text.head().isBlank()) {
            throw new IOException("--table reads an export in the format DYNAMODB_JSON, but the input begins with '"
                    + Printable.of(InputLayout.shortened(first))
                    + "'. Import other files into a bucket, with --bucket and --key-field");
        }
        return first.equals("{") || first.startsWith("[")
                ? new JsonEntries(text.reader(), JsonSource.PLAIN, items)
                : new Lines(text.reader()).asJson(items);
    }

    static void refuseIon(Text text) throws IOException {
        String head = text.head().stripLeading();
        if (head.startsWith("$ion_1_") || head.startsWith("{Item:")) {
            throw new IOException("the input is an export of DynamoDB in Amazon Ion. Export the table again with"
                    + " --export-format DYNAMODB_JSON, and import that with --table");
        }
    }

    private static ImportEntry read(JsonParser parser, Table table, long line) throws IOException {
        parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        JsonNode json = StoredItems.parse(Bytes.of(ImportEntry.utf8(JsonKeyValue.compact(parser))))
                .path("Item");
        if (!json.isObject()) {
            throw new BadEntryException(
                    line,
                    "not an object with an \"Item\", as in a full export in the format DYNAMODB_JSON. Convert the output of a scan with: jq -c '{Item: .Items[]}' FILE");
        }
        try {
            Item item = WireItems.item(json);
            table.checkItem(item);
            FullName name = table.nameOf(item);
            return ImportEntry.of(
                    line,
                    name.key().array(),
                    name.sort().array(),
                    StoredItems.encode(item).array(),
                    StoredItems.CONTENT_TYPE);
        } catch (Refusal refused) {
            throw new BadEntryException(line, String.valueOf(refused.getMessage()));
        }
    }
}
