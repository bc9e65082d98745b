/**
 * The hash ring: tokens, partitions, their owners, and preference lists.
 *
 * <p>Partitioning and placement are separate (DeCandia et al. 2007, 6.2, strategy 3):
 *
 * <ul>
 *   <li>A key's {@link Token}, its MD5 hash, decides which of Q equal partitions it belongs to. That
 *       never changes.
 *   <li>A {@link Ring} names the owners of each partition. It is immutable: a change of the members
 *       makes the next ring, which the {@linkplain dev.gramme.model.ring.claim claim} computes.
 * </ul>
 *
 * <p>A {@link PreferenceList} names the nodes to ask for a partition: its first N healthy nodes clockwise (4.6), each
 * marked as owner or fallback, as in Riak's {@code riak_core_apl}.
 *
 * <p>For example, a key's token lies in partition 7, which n1, n2 and n3 own. While n2 is down, the preference list is
 * n1, n3 and n4, the next healthy node clockwise. As the fallback for n2, n4 keeps the writes that it gets as hints.
 * The ring itself does not change.
 *
 * <p>While the ring changes, the {@linkplain Proposal proposed} ring coexists with the settled one. A {@link Topology}
 * holds both, and says which one reads and writes use in each {@linkplain Phase phase}.
 *
 * <p>A {@link ClusterView} adds what the node knows of its members, including their {@link Sites}, and caches the
 * preference lists for all requests until something changes.
 */
@NullMarked
package dev.gramme.model.ring;

import org.jspecify.annotations.NullMarked;
