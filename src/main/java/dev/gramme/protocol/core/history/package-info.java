/**
 * The changes that a strong key keeps until its bucket's history has them. {@code strong} adds them and {@code changes}
 * publishes them. They are part of the key's state, so the owners agree on a write and on its event together, and
 * neither can be lost without the other.
 *
 * <p>For example, a put replaces {@code a} by {@code b}. The proposer adds a {@link ValueChange} with both to the key's
 * {@link UnsentChanges}, and a majority accepts the new state. If the proposer now crashes, the publisher still finds
 * the change in the key. It appends it to the stream, and only then has it trimmed.
 */
@NullMarked
package dev.gramme.protocol.core.history;

import org.jspecify.annotations.NullMarked;
