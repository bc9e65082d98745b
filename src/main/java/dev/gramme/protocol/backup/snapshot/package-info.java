/**
 * Snapshots of the strong keys, for backups that hold each transaction whole or not at all. The Dynamo paper has
 * neither.
 *
 * <p>Each data loop <em>cuts</em> at a moment of its own. From then on it saves a strong key's state before the first
 * change, and shows the backup that state ({@link LoopSnapshot}). The cuts fit together if no transaction was writing
 * its keys at any time between the first and the last. The backup ({@link SnapshotAttempt}) shows that by three
 * {@linkplain SnapshotStep steps}, each of which ends on all members before the next begins:
 *
 * <ol>
 *   <li><b>Watch.</b> A member must store no decided transaction status that has not ended.
 *   <li><b>Cut.</b>
 *   <li><b>Confirm.</b> The member must have stored no such status since the first step.
 * </ol>
 *
 * <p>The backup reads strong keys only from members that have confirmed, and from a majority of each partition's
 * owners. A transaction that committed before the last cut was stored by a majority too, and so by a member that has
 * confirmed. There it had ended before the first cut. So all its writes had reached majorities, and the backup has
 * them. A transaction that committed after the last cut has left at most its locks, which a restore drops.
 *
 * <p>For example, n1, n2 and n3 own all keys, and have begun to watch. n1 cuts. Then a transaction commits at n2 and
 * n3, and has written only one of its two keys when these cut. Their snapshots would hold half of it. But both have
 * stored its decided status, so they do not confirm. n1 alone is no majority, and the attempt fails.
 *
 * <p>On a busy cluster these steps would never succeed, so the members first hold back new transactions for a moment.
 * Safety depends on neither that pause nor a clock. A restart, a ring change, lost data or a lack of memory make a
 * member give up its snapshot, and the backup begins again.
 */
@NullMarked
package dev.gramme.protocol.backup.snapshot;

import org.jspecify.annotations.NullMarked;
