/**
 * The control plane knows the members, the ring, the bucket properties and the clients' access keys. It detects
 * failures, gossips, and takes part in ring transitions. A node has one {@link ControlPlane}, on a loop of its own. It
 * publishes what it knows as immutable snapshots, and uses nothing of the data planes.
 *
 * <p>For example, a client sets a bucket's R at n1. {@link BucketRegistry} applies the change and publishes the new
 * catalogue to n1's data planes, and {@link MetadataSync} pushes it to n2 and n3. If the message to n3 is lost, the
 * next ping between n3 and another member carries a digest that differs from the receiver's, and the two sync. The
 * client gets its answer once a disk has the change ({@link BucketAcknowledgements}).
 *
 * <ul>
 *   <li>{@code transition}: how all members agree on a new ring without a leader.
 *   <li>{@code admin}: what operators can ask about the cluster.
 *   <li>{@code eviction}: how a member that stays down is taken out of the ring, and rejoins.
 *   <li>{@code identity}: how volumes that do not belong to the cluster are refused.
 *   <li>{@code rollback}: how a node learns that its disk was restored from a snapshot.
 *   <li>{@code follow}: how the ring follows the size of a Kubernetes StatefulSet.
 *   <li>{@code automatic}: how a ring change that no operator has confirmed is kept from filling a disk.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.controlplane;

import org.jspecify.annotations.NullMarked;
