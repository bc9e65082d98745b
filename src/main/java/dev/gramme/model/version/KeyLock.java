package dev.gramme.model.version;

/**
 * The lock that a transaction holds on a key of a strong bucket, stored in the key's {@link Register}. It does not
 * contain the new value, which arrives when the lock is released. See the package {@code protocol.transaction}.
 *
 * @param transaction the name of the transaction's record
 * @param attempt the version of that record under which the lock was taken
 * @param dot names this lock and no other, and then the version that its release writes
 */
public record KeyLock(Bytes transaction, Dot attempt, Dot dot) {}
