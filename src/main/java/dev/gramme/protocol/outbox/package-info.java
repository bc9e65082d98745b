/**
 * The transactional outbox: work that a stored state causes is recorded in the same log record as that state. A crash
 * keeps both or neither, whether the write came from a client, a repair or a transfer.
 *
 * <p>The {@link Outbox} extends each log record with the entries of its {@linkplain OutboxConsumer consumers}. The
 * bucket of an entry's key says whose it is:
 *
 * <ul>
 *   <li>Indexes have an update for each index entry, and streams a notice for each changed key. Both use a {@link
 *       DeliveryQueue}, which hands an entry out once it is durable, until it is delivered.
 *   <li>Transactions have a note for each lock, which is dropped together with the lock.
 * </ul>
 *
 * <p>Consumers keep only some entries in memory. The {@link OutboxScanner} finds the others after a start, an overflow
 * or a failed delivery. Each consumer has its own position and pace, so a backlog of index updates does not take the
 * memory of streams, and background throttling does not delay the recovery of locks.
 */
@NullMarked
package dev.gramme.protocol.outbox;

import org.jspecify.annotations.NullMarked;
