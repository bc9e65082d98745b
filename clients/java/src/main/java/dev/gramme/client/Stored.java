package dev.gramme.client;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A value together with what is stored about it. Of merged siblings, it has the last expiry and the metadata of all.
 *
 * @param expires empty if the value never expires
 * @param metadata by names in lower case, without the prefix {@code Gramme-Meta-}
 */
public record Stored<T>(T value, Optional<Instant> expires, Map<String, String> metadata, String contentType) {}
