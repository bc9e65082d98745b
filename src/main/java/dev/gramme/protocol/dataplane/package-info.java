/**
 * The data plane does everything about single keys: it coordinates reads and writes, stores replicas, votes on strong
 * keys, maintains indexes, delivers hints, compares Merkle trees, transfers partitions and purges tombstones.
 * {@link DataPlane} composes the state machines that do so.
 *
 * <p>A node has K data planes, each on its own data loop. Plane {@code i} owns the partitions {@code p} with
 * {@code p % K == i}, so everything about one key happens in order, without locks. The id of a request to another node
 * names the plane that has sent it, so the reply goes straight there ({@link RequestIds}).
 *
 * <p>For example, n1 has four planes, and a client puts a key of partition 6, which n1, n2 and n3 own. Plane 2 gets a
 * {@code Put} event, and returns effects: a {@code Persist} for its own log, and a {@code Send} each for n2 and n3. The
 * runtime carries them out, and passes the results back as {@code Persisted} and {@code Received} events. The event
 * that completes the quorum returns the {@code Answer}.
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
