package dev.gramme.protocol.watch;

import dev.gramme.model.version.Bytes;

/**
 * An event of a change stream, as {@code gramme watch} delivers it.
 *
 * @param line compact JSON
 * @param id by which a handler reports its failure
 * @param position after the event
 */
public record StreamEvent(Bytes line, String id, String position) {}
