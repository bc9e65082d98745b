/** Coordinates one page of a listing. Start with {@code ListOperation}. */
@NullMarked
package dev.gramme.protocol.coordinator.list;

import org.jspecify.annotations.NullMarked;
