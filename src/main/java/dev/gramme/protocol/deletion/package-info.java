/**
 * Deletes many keys in the background: all keys of a bucket, or those with a prefix. The Dynamo paper has no deletes,
 * so this is Gramme's own.
 *
 * <h2>What is deleted</h2>
 *
 * <p>A background delete removes the versions that existed when it began, and keeps those that are written later,
 * however long it takes. No clock can tell the two apart to the millisecond, but
 * {@linkplain dev.gramme.model.version.Dot dots} can: each node numbers its writes. So a delete begins by asking all
 * members for their last dots ({@link DeleteCutoff}). Then a strict listing finds the keys, and each gets a tombstone
 * whose context covers exactly the earlier versions.
 *
 * <p>For example, n1 begins to delete a bucket, and n2 reports 40 as its actor's last counter. When the listing reaches
 * the key {@code cart}, it finds two siblings that n2 has written, with the counters 17 and 45. The tombstone covers
 * only the first, so the second survives.
 *
 * <p>Two cases depend on clocks:
 *
 * <ul>
 *   <li>The delete knows the actors that the members report, and the others on their
 *       {@linkplain dev.gramme.model.version.ActorLine lines}. Members also report the last dots of nodes that have
 *       left. For any other actor, the times of its versions decide. That concerns a node that was down at the
 *       beginning or has joined since, and the actors on the other side of a restart. Only an actor that resumes after
 *       a clean shutdown spans one, and it is not reported until it has resumed. If a member does not answer, the
 *       delete waits out the usual skew of the clocks.
 *   <li>In a last-write-wins bucket the latest version wins, whatever its writer has seen. So the tombstones carry the
 *       time at which the delete began, and lose to later writes ({@link DeleteJob}).
 * </ul>
 *
 * <p>In each partition, the job first deletes the values that any member keeps as hints, and then lists all owners that
 * answer. That finds every write that W nodes have acknowledged, unless W members are absent. Then it deletes what it
 * can find, and goes through these partitions again before it reports that it is done.
 *
 * <h2>Where a delete is kept</h2>
 *
 * <p>All members can read the {@linkplain DeleteJobStore statuses} of all deletes, because these are the siblings of
 * one key in the store. One node runs a delete, and saves its progress every second. If it stops doing so, another one
 * continues from there. For a moment two nodes may do the same work, which does no harm: deleting a version twice is
 * the same as once.
 *
 * <p>Only the most recent finished deletes stay in this list. But a node that was paused or cut off may hold an earlier
 * status, in which the delete runs, and a client may repeat its request after a while. That must neither resume a
 * cancelled delete nor restart a finished one. So a finished delete has a second status, under a key of its own. A job
 * looks for it whenever it saves its status, and so does a node before it begins a delete.
 */
@NullMarked
package dev.gramme.protocol.deletion;

import org.jspecify.annotations.NullMarked;
