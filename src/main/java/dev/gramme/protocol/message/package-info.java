/**
 * The messages between nodes, as sealed records ({@link Message}).
 *
 * <p>Each message travels one way; a reply carries the id of its request. A message may be lost, duplicated, delayed or
 * reordered, and every handler must cope with that. The package {@code codec} encodes them.
 */
@NullMarked
package dev.gramme.protocol.message;

import org.jspecify.annotations.NullMarked;
