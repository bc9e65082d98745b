package dev.gramme.client.cache;

import org.jspecify.annotations.Nullable;

/** A result of a cached method, which may be null. */
public record Cached(@Nullable Object value) {}
