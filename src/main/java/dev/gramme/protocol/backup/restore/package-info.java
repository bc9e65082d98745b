/**
 * Compares a backup with the cluster into which it is restored, before anything is sent. {@link BackupContents}
 * summarises what the backup's files hold, and {@link RestorePlan} decides where each state goes, or why it can't go
 * there. {@link BackedUpTransactions} does that for transaction records.
 *
 * <p>The nodes do the rest, page by page: {@code RestoreOperation} stores the states and reads them back, and
 * {@code strong.RestoredVersions} decides between a strong key and its version in the backup. {@link KeptValue} reports
 * a key that ends with another value. In an empty cluster, {@link AbsenceCheck} saves the read before each write, and
 * {@link UnverifiedLeaves} the one after it.
 */
@NullMarked
package dev.gramme.protocol.backup.restore;

import org.jspecify.annotations.NullMarked;
