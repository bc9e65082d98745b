package dev.gramme.runtime.beans;

import dev.gramme.protocol.transaction.Transaction;
import io.smallrye.mutiny.Uni;

/**
 * Carries out transactions, which change several keys of strong buckets atomically. A failure, such as a condition that
 * does not hold, is an ordinary outcome of the asynchronous result ({@link Uni}), not an exception.
 */
public interface TransactionCoordinator {
    Uni<Transaction.Outcome> run(Transaction transaction);
}
