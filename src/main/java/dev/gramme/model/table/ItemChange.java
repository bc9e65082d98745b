package dev.gramme.model.table;

import org.jspecify.annotations.Nullable;

/**
 * The state that an item is to get.
 *
 * @param item null if it is to be deleted
 */
public record ItemChange(Item key, @Nullable Item item) {}
