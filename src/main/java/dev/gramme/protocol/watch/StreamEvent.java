package dev.gramme.protocol.watch;

import dev.gramme.model.version.Bytes;

/**
 * An event of a change stream, as {@code gramme watch} delivers it.
 *
 * @param line compact JSON
 * @param id by which a handler names the event that has failed in a batch, so that only it and the later ones are
 *     posted again: the sequence number of a table's record, and otherwise the position
 * @param position after the event. It is saved once the event is handled, and the next run continues there
 */
public record StreamEvent(Bytes line, String id, String position) {}
