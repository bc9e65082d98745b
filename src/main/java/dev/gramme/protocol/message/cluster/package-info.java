/**
 * The immutable values with which messages describe the cluster: its members, its ring, and each node's disk and load.
 * They are not messages themselves, and the control plane also keeps them as its state.
 *
 * <p>For example, n2 restarts, and publishes a {@link MemberDescriptor} with a higher incarnation. It travels as a
 * {@link Rumour} in the {@link Gossip} on a ping to n1, which keeps it in place of the older one. The same gossip has
 * the hash of n2's ring, and only if that differs do the two exchange a {@link RingSnapshot}.
 */
@NullMarked
package dev.gramme.protocol.message.cluster;

import org.jspecify.annotations.NullMarked;
