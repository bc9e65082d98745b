/**
 * The transactional outbox: work that a stored state causes is recorded in the same log entry as that state. A crash
 * keeps both or neither, whether the write came from a client, a repair or a transfer.
 *
 * <p>The {@link Outbox} extends each log entry with the entries of its {@linkplain OutboxConsumer consumers}. The
 * bucket of an entry's key says whose it is:
 *
 * <ul>
 *   <li>Indexes have an update for each index entry, and streams a notice for each changed key. Both use a {@link
 *       DeliveryQueue}, which hands an entry out once it is durable, until it is delivered.
 *   <li>Transactions have a note for each lock, which is dropped together with the lock.
 * </ul>
 *
 * <p>For example, n1 stores an order in a bucket with an index and a stream. One log entry holds the order, the update
 * of its index entry, and its notice. n1 crashes after the fsync, before it has sent anything. After the restart, the
 * {@link OutboxScanner} finds both entries on disk, and n1 sends the update to n2, n3 and n4, which own the index
 * entry, and the notice to the publisher. It drops each entry once that is confirmed.
 *
 * <p>Consumers keep only some entries in memory, so the scanner also runs after an overflow or a failed delivery. Each
 * consumer has its own position and pace, so a backlog of index updates does not take the memory of streams, and
 * background throttling does not delay the recovery of locks.
 */
@NullMarked
package dev.gramme.protocol.outbox;

import org.jspecify.annotations.NullMarked;
