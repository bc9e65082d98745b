package dev.gramme.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;

/**
 * A get, put, patch or delete of one value.
 *
 * @param path the value's path in the REST API
 * @param fields the operation as a batch takes it; a write has its idempotency key there
 */
record Operation(String path, ObjectNode fields) {
    boolean isWrite() {
        return fields.has("idempotencyKey");
    }

    Operation with(String field, String value) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw new IllegalArgumentException("UTF-8 can't encode a lone surrogate in the value for " + path);
        }
        fields.put(field, value);
        return this;
    }

    /** Returns about how many bytes this adds to a batch. */
    int size() {
        return path.length()
                + (fields.has("text") ? fields.get("text") : fields.path("base64"))
                        .asText()
                        .length();
    }
}
