package dev.gramme.cli.kv;

import dev.gramme.api.KeyName;
import dev.gramme.api.Siblings;
import java.net.http.HttpHeaders;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Gives {@code gramme get --json} one output format. A node answers with JSON only if a key has siblings; a single
 * value comes as raw bytes with headers. This class converts such a response into {@link Siblings} with one element.
 */
final class SingleValue {
    private static final String METADATA = "gramme-meta-";

    private SingleValue() {}

    static Siblings of(KeyName name, HttpHeaders headers, byte[] body) {
        SortedMap<String, String> metadata = new TreeMap<>();
        headers.map().forEach((header, values) -> {
            if (header.toLowerCase(Locale.ROOT).startsWith(METADATA)) {
                metadata.put(header.toLowerCase(Locale.ROOT).substring(METADATA.length()), values.getFirst());
            }
        });
        Siblings.Sibling value = new Siblings.Sibling(
                dot(header(headers, "ETag")),
                ZonedDateTime.parse(header(headers, "Last-Modified"), DateTimeFormatter.RFC_1123_DATE_TIME)
                        .toInstant()
                        .toString(),
                false,
                header(headers, "Content-Type"),
                metadata,
                Base64.getEncoder().encodeToString(body),
                headers.firstValue("Content-Encoding").orElse(null),
                headers.firstValue("Gramme-Expires").orElse(null),
                KeyName.textOf(body));
        return new Siblings(name, header(headers, "Gramme-Context"), List.of(value));
    }

    private static String header(HttpHeaders headers, String name) {
        return headers.firstValue(name).orElse("");
    }

    /**
     * The ETag of a single version is its dot, with the counter in hexadecimal digits. A document that was merged from
     * several versions has no dot, only an ETag.
     */
    private static String dot(String tag) {
        if (tag.startsWith("\"s")) {
            return tag.replace("\"", "");
        }
        String[] parts = tag.replace("\"", "").split("-", 2);
        return parts[0] + ":" + Long.parseLong(parts[1], 16);
    }
}
