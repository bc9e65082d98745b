/**
 * Drops a bucket: removes its values, records, index entries and stream, and frees its name for any kind of bucket.
 *
 * <p>A background delete would leave tombstones for a day, and those of a strong key or a document make no sense in a
 * bucket of another kind. A deleted table avoids that by giving its successor a new bucket, but a plain bucket's name
 * is part of every key. So each node removes its own copies without tombstones, and the name stays blocked until no
 * copy can return.
 *
 * <h2>Phases</h2>
 *
 * <p>The phase is part of the bucket's entry in the catalogue ({@link dev.gramme.model.bucket.BucketDrop}), and any
 * node advances it. Until the last one, nodes refuse all requests for the bucket, and send the news to a node that
 * makes one.
 *
 * <ol>
 *   <li><b>Announced.</b> Nothing is removed until most members have the drop on their disks.
 *   <li><b>Sweeping.</b> Each node removes the bucket's states and hints ({@link DropSweep}), and leaves them out of
 *       whatever it writes ({@link DroppedBuckets#without}). So a partition that is swept stays empty. A member that is
 *       down sweeps when it returns, and the next phase waits until all have this one on their disks.
 *   <li><b>Fencing.</b> The first owner of each partition leads an ordinary purge round, whose only key is a
 *       <em>marker</em> for the drop. An owner confirms the marker once it has swept the partition, and every node
 *       promises the round's fence once it keeps no hint and no older request. Afterwards a delayed message is refused
 *       by its fence, and a restored disk or a removed node has missed a purge, and is quarantined.
 *   <li><b>Empty.</b> Nodes stop discarding. The name is not free until all have this on their disks, or one of them
 *       could discard the values of the new bucket.
 *   <li><b>Done.</b> The bucket has the default properties, and no data.
 * </ol>
 *
 * <p>The votes of strong keys carry no fence. So a coordinator's requests show whether it knows of an odd or an even
 * number of drops ({@link dev.gramme.protocol.core.RetiredBuckets}), and no owner takes part in a ballot from before
 * the last drop.
 *
 * <h2>Transactions and backups</h2>
 *
 * <p>A lock is removed with its key. Its release is left out, so a transaction that has committed still writes its keys
 * in other buckets, and ends. A node must not take a lock in a later bucket of that name for such a one, only because
 * it has missed that the name is strong again. So a transaction's status names each bucket's last drop, and only a
 * later drop excuses a write. A transaction that sees a drop before its decision is aborted.
 *
 * <p>The purge rounds are internal, and leave backups restorable. Instead, a backup names each bucket's last drop, and
 * a restore leaves out the buckets that were dropped since.
 */
@NullMarked
package dev.gramme.protocol.drop;

import org.jspecify.annotations.NullMarked;
