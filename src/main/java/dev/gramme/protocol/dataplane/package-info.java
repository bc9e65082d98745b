/**
 * The data plane does everything about single keys: it coordinates reads and writes, stores replicas, votes on strong
 * keys, maintains indexes, delivers hints, compares Merkle trees, transfers partitions and purges tombstones.
 * {@link DataPlane} composes the state machines that do so.
 *
 * <p>A node has K data planes, each on its own data loop. Plane {@code i} owns the partitions {@code p} with
 * {@code p % K == i}, so everything about one key happens in order, without locks. The id of a request to another node
 * names the plane that has sent it, so the reply goes straight there ({@link RequestIds}).
 *
 * <p>Planes share no mutable state. A data plane receives the view and the bucket properties from the control plane, as
 * immutable snapshots. It reports back when it has answered all requests that it began under an older topology, and
 * when it has received a partition; ring transitions wait for these reports.
 *
 * <p>There is one exception: all planes of a node share the controller in {@code background}, which throttles
 * background work in favour of clients. In production a lock guards it.
 *
 * <p>{@code reads} keeps a plane working while keys are read from the disk.
 */
@NullMarked
package dev.gramme.protocol.dataplane;

import org.jspecify.annotations.NullMarked;
