/**
 * Secondary indexes: they find the values of a bucket by a field of their JSON. The Dynamo paper has none.
 *
 * <p>For example, an index finds orders by customer, and a client changes the customer of order {@code o1} from
 * {@code ann} to {@code bob}. Its owners n1, n2 and n3 each store two updates with the new value: the entry
 * ({@code ann}, {@code o1}) is absent, and ({@code bob}, {@code o1}) is present. Each sends them to the owners of those
 * entries. n1 is first, so the equal updates of n2 and n3 change nothing. A query for {@code bob} now lists the records
 * of that key, and finds {@code o1}.
 *
 * <h2>Entries</h2>
 *
 * <p>An index is a hidden bucket of records, its {@linkplain Entries entries}. An entry's key is the indexed field. Its
 * sort key is the second field, if there is one, and then the name of the value. So a query is a listing of one key's
 * records, and entries are stored, moved, repaired and purged like all other states. An entry is present or absent, and
 * of two states the later one wins. In an index over an array, a value has {@linkplain ArrayEntries an entry for each
 * element}, up to a bound. A document whose concurrent versions expire separately has {@linkplain Entries#ofForms the
 * entries of its later forms} too.
 *
 * <p>The entry of a large DynamoDB item may also hold {@linkplain Projections a copy of some attributes}. Two states
 * with different copies contradict each other, like a present and an absent one.
 *
 * <h2>The outbox</h2>
 *
 * <p>An owner that stores a new state of a value, for whatever reason, must update the index: all entries of the new
 * state are present, and those that only the old state had are absent. It adds these <em>pending updates</em> to its
 * outbox, in the same log entry as the state. It sends them to all owners of the entries, in batches, and drops an
 * update when a majority and all that are up have stored it ({@link EntryDelivery}). Each owner does so by itself, so
 * there is no leader, and the failure of one loses nothing. An update carries the timestamp of its value, so a delayed
 * update loses against that of a newer value.
 *
 * <h2>Why an index converges</h2>
 *
 * <p>The time of a value does not order all its states: siblings merge, a strong write may never be decided, and a
 * restore may bring an old version back. So an entry's owner says if it holds a later state that contradicts an update.
 * The sender then reads the value from a majority. If that confirms the update, it sends it again with a later time.
 *
 * <p>Any two majorities overlap, so each owner's last update of an entry is later than its earlier ones. The latest
 * state of an entry is therefore some owner's last update. That update is correct once this owner has the final state
 * of the value, which anti-entropy brings to all of them.
 *
 * <p>That argument needs the latest state to stay, but absent entries are purged, and an older update could then bring
 * one back. If that update is still pending, its sender will correct it later, provided that it still owns the value. A
 * former owner therefore drops its updates. Nobody corrects a delayed duplicate of a message either. So an entry's
 * owner takes a state from before its last purge only from a message that names that purge, and so was sent after it.
 *
 * <h2>Passes</h2>
 *
 * <p>The argument fails for an owner that never gets the final state, if no other owner corrects its last update: it
 * loses its disk, is removed, or gives the partition away, also because its join is cancelled. It also fails for an
 * owner that loses its outbox. So the first owner of each partition makes a {@linkplain Pass pass}
 * {@linkplain RoutineChecks regularly}, after {@linkplain IndexCheckTrigger each such event}, and when an operator asks
 * for a repair. It adds all entries of its values to the outbox again, and asks the owners of the values whether the
 * entries in its partition are still correct. The first pass builds a new index. Its {@linkplain PassMarkers marker} is
 * stored in the partition itself, so all owners see it, and the index is built when all partitions have one. Partitions
 * without values need no pass, and {@linkplain EmptyPartitions share a marker}.
 *
 * <p>A pass also removes the entries of dropped indexes. An unknown index counts as dropped only if the bucket's
 * indexes were set after its creation. A merge of concurrent changes can drop a newer one, and a crash can lose the
 * change that created it. So a node that finds such entries has the indexes
 * {@linkplain dev.gramme.model.bucket.BucketProperties#withIndexesConfirmed confirmed}.
 *
 * <p>Values that arrive in a file transfer bypass the outbox. Their new owner makes a pass instead, once the partition
 * is complete. If it restarts before, the updates of the other owners and the routine check remain.
 *
 * <h2>Rebuilds</h2>
 *
 * <p>The indexes of 0.9 sort times as text. Once the cluster version has risen, each gets a second hidden bucket, whose
 * entries {@linkplain SortableTimes sort them as instants}. The outbox and the passes treat that as one more index.
 * When {@link RebuildWatch} has found all its markers, queries switch to it, and when all members know that, the old
 * bucket counts as dropped ({@link dev.gramme.model.bucket.TimeOrder}).
 */
@NullMarked
package dev.gramme.protocol.index;

import org.jspecify.annotations.NullMarked;
