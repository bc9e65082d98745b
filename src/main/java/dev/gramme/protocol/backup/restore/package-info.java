/**
 * Compares a backup with the cluster into which it is restored, before anything is sent. {@link BackupContents}
 * summarises what the backup's files hold, and {@link RestorePlan} decides where each state goes, or why it can't go
 * there. {@link BackedUpTransactions} does that for transaction statuses. {@link Receivers} chooses the members that
 * get the pages, and {@link RestoreDelivery} decides when the states have reached their owners.
 *
 * <p>The nodes do the rest, page by page: {@code RestoreOperation} stores the states and reads them back, and
 * {@code strong.RestoredVersions} decides between a strong key and its version in the backup. {@link KeptValue} reports
 * a key that ends with another value. In an empty cluster, {@link AbsenceCheck} saves the read before each write, and
 * {@link UnverifiedLeaves} the one after it.
 *
 * <p>For example, a backup has the keys a and b. Since then, the cluster has lost a, and a client has overwritten b.
 * The client of the restore sends both states to n1, which merges them, and brings them to the owners n2 and n3 too. So
 * a is back, while b keeps its later value. The check then reads both keys, and reports b as {@code NEWER}.
 */
@NullMarked
package dev.gramme.protocol.backup.restore;

import org.jspecify.annotations.NullMarked;
