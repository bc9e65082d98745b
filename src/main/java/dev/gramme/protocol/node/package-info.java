/**
 * The composition of a node: state machines that take an event and the time, and return a list of effects. The same
 * classes run in production and in the simulator.
 *
 * <p>A node is one {@link ControlPlane} and K {@link DataPlane}s:
 *
 * <ul>
 *   <li>The control plane knows the members, the ring, the bucket properties and the clients' access keys. It detects
 *       failures, gossips, and takes part in ring transitions.
 *   <li>A data plane does everything about single keys: it coordinates reads and writes, stores replicas, votes on
 *       strong keys, maintains indexes, delivers hints, compares Merkle trees, transfers partitions and purges
 *       tombstones. Data plane {@code i} owns the partitions {@code p} with {@code p % K == i}, so everything about one
 *       key happens on one thread, in order, without locks.
 * </ul>
 *
 * <p>Each plane runs on a serial loop of its own. The {@code runtime} package runs the loops, carries out the effects
 * in order, and passes their results back as events ({@link Effect}, {@link Event}).
 * The id of a request to another node names the plane and the part of it that has sent the request. So the reply goes
 * straight there.
 *
 * <p>Planes share no mutable state. The control plane publishes immutable snapshots: the {@link
 * dev.gramme.model.ring.ClusterView} (members, liveness and ring) and the bucket properties. Each data plane receives
 * them as events. In the other direction a data plane reports when it has answered all requests that it began under an
 * older topology, and when it has received a partition; ring transitions wait for these reports.
 *
 * <p>There is one exception: all planes of a node share one {@link
 * dev.gramme.protocol.node.background.BackgroundController}, which admits background work. In production a lock guards
 * it.
 *
 * <p>These parts have packages of their own:
 *
 * <ul>
 *   <li>{@code node.transition}: how all members agree on a new ring without a leader.
 *   <li>{@code node.admin}: what operators can ask of a node.
 *   <li>{@code node.background}: how background work is throttled in favour of clients.
 *   <li>{@code node.reads}: how a data plane keeps working while keys are read from the disk.
 *   <li>{@code node.follow}: how the ring follows the size of a Kubernetes StatefulSet.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.node;

import org.jspecify.annotations.NullMarked;
