package dev.gramme.model.table;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.gramme.model.version.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;

/**
 * Writes DynamoDB values as JSON, in the form of the API or in that of the buckets. It streams, because a tree would
 * take 20 times as much memory.
 */
enum ItemJsonWriter {
    /** As DynamoDB's API has it: numbers are strings, and bytes are Base64. See {@link WireItems}. */
    WIRE,
    /** As buckets hold it: a single number is a JSON number, and bytes are hexadecimal. See {@link StoredItems}. */
    STORED;

    /** @param isTyped whether the value stands in an object that names its type */
    Bytes write(Value value, boolean isTyped) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (JsonGenerator out = StoredItems.JSON.createGenerator(bytes)) {
            if (isTyped) {
                typed(value, out);
            } else {
                plain(value, out);
            }
        } catch (IOException e) {
            throw Refusal.invalid("The item can't be written as JSON: " + e.getMessage());
        }
        return Bytes.of(bytes.toByteArray());
    }

    private void typed(Value value, JsonGenerator out) throws IOException {
        out.writeStartObject();
        out.writeFieldName(value.type().name());
        plain(value, out);
        out.writeEndObject();
    }

    private void plain(Value value, JsonGenerator out) throws IOException {
        switch (value) {
            case Value.Decimal decimal when this == STORED -> out.writeNumber(decimal.text());
            case Value.Scalar scalar -> out.writeString(text(scalar));
            case Value.Bool bool -> out.writeBoolean(bool.isTrue());
            case Value.Null none -> out.writeBoolean(true);
            case Item map -> {
                out.writeStartObject();
                for (Map.Entry<String, Value> attribute : map.attributes().entrySet()) {
                    out.writeFieldName(attribute.getKey());
                    typed(attribute.getValue(), out);
                }
                out.writeEndObject();
            }
            case Value.ListOf list -> {
                out.writeStartArray();
                for (Value element : list.elements()) {
                    typed(element, out);
                }
                out.writeEndArray();
            }
            case Value.SetOf set -> {
                out.writeStartArray();
                for (Value.Scalar element : elementsOf(set)) {
                    out.writeString(text(element));
                }
                out.writeEndArray();
            }
        }
    }

    /** AWS promises no order, but tests that were written for DynamoDB Local expect sorted sets. */
    private Collection<Value.Scalar> elementsOf(Value.SetOf set) {
        return this == STORED
                ? set.elements()
                : set.elements().stream().sorted().toList();
    }

    private String text(Value.Scalar value) {
        return this == STORED ? StoredItems.text(value) : value.text();
    }
}
