package dev.gramme.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.gramme.api.KeyList;
import dev.gramme.api.Siblings;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.text.Units;
import dev.gramme.model.version.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Writes the values of a bucket or the items of a table, each as a line that {@code gramme import} reads, and counts
 * them. Thread-safe.
 *
 * <p>A bucket yields one JSON put for each sibling, and the first line also carries the bucket's properties. A DynamoDB
 * table yields one line for each item, made of its latest sibling.
 */
final class ExportLines {
    private static final int BAR_WIDTH = 30;
    private static final JsonFactory JSON = new JsonFactory();

    private final String bucket;
    private final ExportedProperties properties;
    private final @Nullable Table table;
    private final ExportFile out;
    private final AtomicLong notItems = new AtomicLong();
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong values = new AtomicLong();
    private final long startNanos = System.nanoTime();

    /** @param table null unless the values are to be written as its items */
    ExportLines(String bucket, ExportedProperties properties, @Nullable Table table, ExportFile out) {
        this.bucket = bucket;
        this.properties = properties;
        this.table = table;
        this.out = out;
    }

    /** The number of keys and records. */
    long keys() {
        return keys.get();
    }

    long values() {
        return values.get();
    }

    /** The number of values in a table's bucket that lack the table's key. DynamoDB's API does not show them either. */
    long notItems() {
        return notItems.get();
    }

    /** Returns, for example, {@code 2 keys and 40 records}. */
    String describe() {
        if (table != null) {
            return Units.count(keys.get(), "item");
        }
        String plain = Units.count(keys.get() - records.get(), "key");
        if (records.get() == 0) {
            return plain;
        }
        return (keys.get() == records.get() ? "" : plain + " and ") + Units.count(records.get(), "record");
    }

    private static boolean isRecord(KeyList.ListedKey key) {
        return key.sort() != null || key.sortBase64() != null;
    }

    void write(List<KeyList.ListedKey> page) throws IOException {
        synchronized (this) {
            // Other pages wait until the line with the properties is written.
            if (values.get() == 0) {
                write(page, !properties.isEmpty());
                return;
            }
        }
        write(page, false);
    }

    private void write(List<KeyList.ListedKey> page, boolean withProperties) throws IOException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream(1 << 16);
        try (JsonGenerator json = JSON.createGenerator(lines).setRootValueSeparator(null)) {
            for (KeyList.ListedKey key : page) {
                List<Siblings.Sibling> siblings = Objects.requireNonNullElse(key.siblings(), List.of());
                if (siblings.size() > 1) {
                    // Where the last write wins, an import must end with the latest.
                    siblings = siblings.stream()
                            .sorted(Comparator.comparing(sibling -> Instant.parse(sibling.time())))
                            .toList();
                }
                if (table == null) {
                    for (int i = 0; i < siblings.size(); i++) {
                        write(key, siblings.get(i), withProperties && values.get() + i == 0, json);
                    }
                } else if (!siblings.isEmpty()) {
                    siblings = writeItem(siblings.getLast(), table, json) ? List.of(siblings.getLast()) : List.of();
                }
                keys.addAndGet(siblings.isEmpty() ? 0 : 1);
                records.addAndGet(siblings.isEmpty() || !isRecord(key) ? 0 : 1);
                values.addAndGet(siblings.size());
            }
        }
        out.write(lines.toByteArray());
    }

    /** Writes an item as DynamoDB's exports have it. Returns false if the value is not an item. */
    private boolean writeItem(Siblings.Sibling sibling, Table of, JsonGenerator json) throws IOException {
        Item item = StoredItems.decode(Bytes.of(Base64.getDecoder().decode(sibling.value())));
        if (!of.key().isIn(item)) {
            notItems.incrementAndGet();
            return false;
        }
        json.writeRaw("{\"Item\":" + WireItems.bytes(item).text() + "}\n");
        return true;
    }

    private void write(KeyList.ListedKey key, Siblings.Sibling sibling, boolean withProperties, JsonGenerator json)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("op", "put");
        json.writeStringField("bucket", bucket);
        if (withProperties) {
            json.writeFieldName(ExportedProperties.FIELD);
            json.writeRawValue(properties.json().toString());
        }
        json.writeStringField(key.key() == null ? "keyBase64" : "key", key.key() == null ? key.keyBase64() : key.key());
        if (isRecord(key)) {
            json.writeStringField(
                    key.sort() == null ? "sortBase64" : "sort", key.sort() == null ? key.sortBase64() : key.sort());
        }
        EntryWrite.writeContentFields(
                sibling.contentType(),
                Objects.requireNonNullElse(sibling.contentEncoding(), ""),
                sibling.metadata(),
                json);
        if (sibling.expires() == null) {
            json.writeStringField("ttl", "never");
        } else {
            json.writeStringField("expires", sibling.expires());
        }
        boolean isText = sibling.text() != null;
        json.writeStringField(isText ? "text" : "base64", isText ? sibling.text() : sibling.value());
        json.writeEndObject();
        json.writeRaw('\n');
    }

    /**
     * Returns, for example, {@code [######....]  42%  43820 keys  5210/s}.
     *
     * @param share from 0 to 1
     */
    String bar(double share) {
        double seconds = Math.max(0.001, (System.nanoTime() - startNanos) / 1e9);
        return String.format(
                Locale.ROOT,
                "%s %3.0f%%  %d keys  %.0f/s",
                Units.bar(share, BAR_WIDTH),
                Math.floor(share * 100),
                keys.get(),
                keys.get() / seconds);
    }
}
