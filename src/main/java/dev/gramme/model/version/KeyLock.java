package dev.gramme.model.version;

/**
 * The lock that a transaction holds on a key of a strong bucket, stored in the key's {@link Register}. It does not
 * contain the new value, which is in the decided transaction status, and arrives when the lock is released. See the
 * package {@code protocol.transaction}.
 *
 * <p>If the transaction's coordinator fails, the lock tells other nodes where to look up the outcome.
 *
 * @param transaction the key of the transaction status
 * @param attempt the dot of the version of that status under which the lock was taken. An aborted transaction may try
 *     again under another version, whose outcome must not be applied to the locks of the earlier try
 * @param dot the unique id of this lock. The value that the release writes gets it as its dot, so the version is the
 *     same whether the coordinator or a recovering node sends the release
 */
public record KeyLock(Bytes transaction, Dot attempt, Dot dot) {}
