/**
 * Streams of changes: they tell readers what has changed in a bucket. The Dynamo paper has none. Times can't order a
 * stream, because a hint may bring a write an hour late, and the log of a replica is gone with its disk. So the owners
 * of one strong key agree on the order.
 *
 * <p>For example, n1, n2 and n3 own the key {@code cart}, and n4 publishes its shard, whose head holds page 7. A client
 * writes {@code cart}. Each owner stores a notice with the value, and sends the key's name to n4. n4 combines the three
 * notices into one event, replaces the head by page 8, and answers the owners, which drop their notices. It then copies
 * page 8 to a key of its own. A reader that waits at n5 gets page 8 from the head, and the value of {@code cart} from
 * its owners. Had n4 crashed before it answered, the owners would have sent their notices to the next publisher, and
 * the key might appear twice.
 *
 * <h2>Notices</h2>
 *
 * <p>An owner that stores new siblings of a key adds a <em>notice</em> to its outbox, in the same log entry
 * ({@link Notices}). Once that is durable, it sends the key's name to the publisher of the key's shard. It drops the
 * notice when the publisher confirms it, unless the key has changed again. Rebuilds and transfers to new owners cause
 * no notices, or they would announce whole partitions.
 *
 * <h2>Pages</h2>
 *
 * <p>Each shard has one strong key, its <em>head</em>, which holds the latest {@link Page}. The {@link Publisher}
 * copies page n to a key of its own, which expires, and then replaces the head by page n + 1 if it still has page n. So
 * two publishers at once do no harm, a page never changes, and a {@link Position} means the same at every node. Pages
 * without a head would not do: a paused publisher could create a page again after it has expired.
 *
 * <h2>Lost heads</h2>
 *
 * <p>A head goes back if most of its owners lose data, and its page numbers are then used again. So each page has a
 * stamp of its own and that of the page before ({@link Page.Link}), and a position has the stamp of the last page that
 * its reader has seen. A reader that had not reached the lost pages still has a valid stamp, and would skip their
 * events unnoticed. So a publisher that reads the head also looks for a copy of the next page. If there is one, it
 * links its new page to no earlier one, and that reader gets an error too.
 *
 * <h2>Keys</h2>
 *
 * <p>A page of a stream of keys has only names, and the reader's node gets the values from a majority of their owners
 * ({@link PageRead}). The last notice of a key comes when its last owner has the final state, so the last event shows
 * that state. This is why equal notices may share a page but are never dropped: the read after the first one may have
 * missed the only owner with the write. And notices carry no values, because an owner that returns after an hour would
 * undo a delete.
 *
 * <h2>When most owners depart</h2>
 *
 * <p>Departing owners may answer that read without a write, and then never get it. If they are a majority, no later
 * notice would correct the event. So during such a ring change, the new ring's owners also keep a <em>deferred</em>
 * {@link Notice} of each change, and send it when the ring has settled and all reads ask them. A state that comes
 * from a second source counts as a change, because the first source has missed it. And a hint that ends because its
 * owner has departed causes a notice, which covers the changes in which a departing owner has no successor. That hint
 * may have been lost. So the new ring's owners also compare their keys with each such owner while they copy the
 * partition, and keep a deferred notice for every key that differs.
 *
 * <h2>History</h2>
 *
 * <p>The proposer of a strong key adds each change to the key's
 * {@linkplain dev.gramme.protocol.core.history.UnsentChanges unsent changes}, and an owner that knows of the history
 * accepts no state from a proposer that does not. The publisher reads the changes from a majority ({@link PageFill}),
 * as an accepted write may never be decided. It trims the changes of page n from their keys <em>before</em> it reads
 * any key for page n + 1. Otherwise it could repeat what a second publisher of the shard, a <em>rival</em>, has just
 * published. A state with unsent changes is not purged, nor is an expired value ({@link Expiries}).
 *
 * <p>Writers are faster than a publisher, so they are held back in two ways. The writes of a key with a page's worth of
 * unsent changes wait at its proposer for the next trim. And a publisher whose keys wait too long has all proposers
 * admit fewer writes than it publishes ({@link Backpressure}). Neither happens while the stream has stalled.
 *
 * <h2>The end of a stream</h2>
 *
 * <p>The bucket lists an {@linkplain dev.gramme.model.bucket.EndedStream ended stream} for a day. Its keys add no
 * further changes, but keep those they have. A node waits until the owners have delivered their notices ({@link
 * Barrier}, {@link Flushes}), as it does for the position {@code now}, and then <em>closes</em> the shard with an empty
 * last page. That head expires like all pages. The bucket's next stream begins only after all shards are closed.
 *
 * <p>In a stream of keys, a write from before the end may still lie in hints, or on too few owners for a read to find
 * it. So the node first has all members deliver their hints, and then all owners compare their replicas ({@link
 * WriteSpread}). An owner that gets a version dated before the end still adds a notice.
 */
@NullMarked
package dev.gramme.protocol.changes;

import org.jspecify.annotations.NullMarked;
