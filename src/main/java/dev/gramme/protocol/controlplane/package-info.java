/**
 * The control plane knows the members, the ring, the bucket properties and the clients' access keys. It detects
 * failures, gossips, and takes part in ring transitions. A node has one {@link ControlPlane}, on a loop of its own. It
 * publishes what it knows as immutable snapshots, and uses nothing of the data planes.
 *
 * <ul>
 *   <li>{@code transition}: how all members agree on a new ring without a leader.
 *   <li>{@code admin}: what operators can ask about the cluster.
 *   <li>{@code identity}: how volumes that do not belong to the cluster are refused.
 *   <li>{@code rollback}: how a node learns that its disk was restored from a snapshot.
 *   <li>{@code follow}: how the ring follows the size of a Kubernetes StatefulSet.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.controlplane;

import org.jspecify.annotations.NullMarked;
