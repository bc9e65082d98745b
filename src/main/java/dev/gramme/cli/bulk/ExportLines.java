package dev.gramme.cli.bulk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.gramme.api.KeyList;
import dev.gramme.api.Siblings;
import dev.gramme.cli.Units;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** Writes the values of a bucket, each as a line that {@code gramme import} reads, and counts them. Thread-safe. */
final class ExportLines {
    private static final int BAR_WIDTH = 30;
    private static final JsonFactory JSON = new JsonFactory();

    private final String bucket;
    private final ExportFile out;
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong records = new AtomicLong();
    private final AtomicLong values = new AtomicLong();
    private final long startNanos = System.nanoTime();

    ExportLines(String bucket, ExportFile out) {
        this.bucket = bucket;
        this.out = out;
    }

    /** The number of keys and records. */
    long keys() {
        return keys.get();
    }

    long values() {
        return values.get();
    }

    /** Returns, for example, {@code 2 keys and 40 records}. */
    String describe() {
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
                for (Siblings.Sibling sibling : siblings) {
                    write(key, sibling, json);
                }
                keys.addAndGet(siblings.isEmpty() ? 0 : 1);
                records.addAndGet(siblings.isEmpty() || !isRecord(key) ? 0 : 1);
                values.addAndGet(siblings.size());
            }
        }
        out.write(lines.toByteArray());
    }

    private void write(KeyList.ListedKey key, Siblings.Sibling sibling, JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("op", "put");
        json.writeStringField("bucket", bucket);
        json.writeStringField(key.key() == null ? "keyBase64" : "key", key.key() == null ? key.keyBase64() : key.key());
        if (isRecord(key)) {
            json.writeStringField(
                    key.sort() == null ? "sortBase64" : "sort", key.sort() == null ? key.sortBase64() : key.sort());
        }
        json.writeStringField("contentType", sibling.contentType());
        if (sibling.contentEncoding() != null) {
            json.writeStringField("contentEncoding", sibling.contentEncoding());
        }
        if (!sibling.metadata().isEmpty()) {
            json.writeObjectFieldStart("metadata");
            for (Map.Entry<String, String> entry : sibling.metadata().entrySet()) {
                json.writeStringField(entry.getKey(), entry.getValue());
            }
            json.writeEndObject();
        }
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
