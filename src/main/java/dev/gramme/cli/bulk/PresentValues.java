package dev.gramme.cli.bulk;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.tools.input.EntryValue;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values that a key has in the cluster, parsed from the answer to a get. {@link EntryWrite} compares them with the
 * entry of the input that it imports, to find out whether it has to write at all.
 *
 * @param isComplete false if the key has siblings, and the node has returned only the latest
 */
record PresentValues(List<EntryValue> values, boolean isComplete) {
    static PresentValues of(JsonNode answer) {
        List<EntryValue> values = new ArrayList<>();
        int status = EntryWrite.status(answer);
        // 200 has one value, 300 has siblings, and 404 has none.
        if (status == 200) {
            values.add(value(answer, answer.has("base64") ? "base64" : "text"));
        } else if (status == 300) {
            answer.path("siblings").forEach(sibling -> values.add(value(sibling, "value")));
        }
        return new PresentValues(values, status != 200 || !answer.has("siblingCount"));
    }

    private static EntryValue value(JsonNode json, String field) {
        String text = json.path(field).asText("");
        SortedMap<String, String> metadata = new TreeMap<>();
        json.path("metadata")
                .properties()
                .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asText()));
        return new EntryValue(
                field.equals("text")
                        ? text.getBytes(StandardCharsets.UTF_8)
                        : Base64.getDecoder().decode(text),
                json.path("contentType").asText(""),
                json.path("contentEncoding").asText(""),
                metadata,
                null,
                json.has("expires") ? Instant.parse(json.path("expires").asText()) : null);
    }

    /**
     * Whether there is one value, with these bytes and this type, and it needs no other expiry or metadata. A value
     * with a time to live is always written, because each write restarts it.
     */
    boolean isJust(EntryValue other) {
        return isComplete && values.size() == 1 && isEnough(values.getFirst(), other);
    }

    private static boolean isEnough(EntryValue present, EntryValue other) {
        boolean isTimeless = other.ttl() == null || other.ttl().equals("never");
        return Arrays.equals(present.bytes(), other.bytes())
                && present.contentType().equals(other.contentType())
                && (other.metadata().isEmpty() || present.metadata().equals(other.metadata()))
                && isTimeless
                && Objects.equals(present.expires(), other.expires());
    }

    /** Whether the key has exactly the values at these indexes of {@code others}, in any order. */
    boolean areExactly(List<EntryValue> others, List<Integer> indexes) {
        List<EntryValue> unmatched = new ArrayList<>(values);
        for (int index : indexes) {
            EntryValue other = others.get(index);
            int match = 0;
            while (match < unmatched.size() && !unmatched.get(match).isSameAs(other)) {
                match++;
            }
            if (match == unmatched.size()) {
                return false;
            }
            unmatched.remove(match);
        }
        return isComplete && unmatched.isEmpty();
    }
}
