/**
 * Moves partitions when the ring changes: new owners copy them, and former owners drop them (DeCandia et al. 2007, 4.9
 * and 6.2).
 *
 * <p><b>Example.</b> n1, n2 and n3 own a partition, and a ring change gives n1's place to n4.
 *
 * <ol>
 *   <li>All members prepare for the change. From then on, new writes go to n4 too.
 *   <li>n4 asks n1 for the first page, merges it, and asks for the next one when the first is durable.
 *   <li>After the last page, n4 reports the partition as received.
 *   <li>When the new ring has settled, n1 drops its replica.
 * </ol>
 *
 * <p><b>Copying.</b> {@link IncomingTransfers} copies the partitions that this node gains, a page at a time, in key
 * order. Each partition comes from the owner whose place this node takes
 * ({@link dev.gramme.model.ring.Topology#sources}), or from all remaining owners if that one is permanently gone.
 *
 * <p><b>Fewer owners.</b> If a set of owners {@linkplain dev.gramme.model.ring.Topology#regroups shrinks}, some places
 * have no successor. So every owner of the new set copies from all remaining old owners, also one that stays. It keeps
 * serving and voting meanwhile.
 *
 * <p><b>Why nothing is missed.</b> A transfer begins when every member is prepared. Every write that has begun since
 * then goes to the new owner directly. Every earlier write has been answered, and W of the old owners hold it. So the
 * direct writes and the pages of the source together contain all that the new owner must hold, in whatever order the
 * source is read.
 *
 * <p><b>Interruptions.</b> A node that already holds much of a partition receives digests first and fetches only the
 * states that differ. It does so after an interruption, and for each further source. Starting again costs little, so
 * the position is kept in memory only. The node waits while a source refuses or is silent, and while its own disk is
 * full. A source answers only nodes with the same proposal.
 *
 * <p><b>Sources with damage.</b>
 *
 * <ul>
 *   <li>If a source can't read its store for some time, the node reports it and asks all other owners in its place.
 *       {@link dev.gramme.model.ring.Topology#otherSources} explains why that is enough.
 *   <li>The pages of an {@linkplain dev.gramme.protocol.core.replica.IncompletePartitions incomplete} source count only
 *       after it has been compared with all other owners that the change does not exclude. This also happens during the
 *       change. If it is impossible, for example because the source's disk is full, the node asks all remaining owners
 *       for what they have left. Together they hold at least as much.
 *   <li>If a source has purged tombstones and this node does not know of that purge ({@code tombstone}), the node first
 *       quarantines its own data, promises the purge's fence, and then requests the page again.
 * </ul>
 *
 * <p><b>Throttling.</b> The new owner limits how many partitions it copies at a time, and the size of a page. Both
 * sides yield to clients ({@link dev.gramme.protocol.core.background.BackgroundBudget}). The new owner asks later and
 * for less; the source sends smaller pages and lets requests wait. A request that has waited for half of its timeout is
 * answered with "ask later", so a transfer also succeeds at the lowest rate.
 *
 * <p><b>Dropping.</b> While a node takes part in no ring change, {@link PartitionCleanup} drops the partitions
 * that this node does not own, once their owners have the data ({@code HandoffBeforeDrop}). The node then continues as
 * a new actor. So if it gains the partition again, no new dot covers a version that it has dropped.
 */
@NullMarked
package dev.gramme.protocol.transfer;

import org.jspecify.annotations.NullMarked;
