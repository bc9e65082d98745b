/**
 * The background work for DynamoDB's tables. {@link TableUpkeep} runs it on every node, whether or not that serves the
 * API, and sends its requests as a client would. It stores nothing, so after a crash it simply begins again.
 *
 * <h2>Expiry</h2>
 *
 * <p>A node searches the partitions of which it is the first owner that is up ({@link ExpiryScan}). Its own replica
 * lists the items that are due, so an item that it lacks expires only after a repair. Two rules keep it from removing
 * an item that should stay:
 *
 * <ol>
 *   <li>The listing may be outdated, so each removal is conditional ({@link dev.gramme.model.item.ItemExpiry}). An
 *       update that extends or removes the time to live either keeps the whole item, or finds it gone.
 *   <li>The node's catalogue may be outdated too. So between a listing and its removals, the node reads the table's
 *       definition from a majority. An item that was created after expiry was disabled is never removed.
 * </ol>
 *
 * <p>The scanning node's confirmed time decides what has expired. A search that falls behind hurries, and in the end
 * slows writers down ({@link dev.gramme.protocol.core.background.ReclaimPace}).
 *
 * <p>For example, a session expires at 12:00, and n1 is the first owner of its partition. At 12:01, n1 lists the
 * session from its own replica, reads it from the owners, and confirms that the table still has expiry enabled.
 * Meanwhile a client extends the session through n2. n1 now sends its delete, on the condition that the session has
 * expired. The condition fails, and the session stays.
 *
 * <h2>Deleted tables</h2>
 *
 * <p>One node begins a background delete for the bucket of each deleted table ({@link DeletedTables}). A new table of
 * the same name has another bucket, so the delete can't reach its items. Nor does the table's stream show the delete:
 * a proposer that has not heard of the table's deletion refuses it. An owner that receives an item later, from a hint
 * or a repair, has the bucket emptied again.
 */
@NullMarked
package dev.gramme.protocol.table;

import org.jspecify.annotations.NullMarked;
