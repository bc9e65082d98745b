/**
 * Runs the pure core of the node: it feeds events to the core, carries out the effects that come back, and decides
 * nothing about data itself.
 *
 * <p>Other packages inject what they need of the node as CDI beans: {@link RequestCoordinator} for requests on keys,
 * {@link VectorClocks} for what clients carry from a read to a write, {@link RingAdmin} for the members and the ring,
 * {@link AntiEntropy}, {@link Buckets}, {@link AccessKeys}, {@link Backups}, {@link BulkDeletes}, and {@link LocalNode}
 * for the node's name and state. Their results are delivered on the caller's Vert.x context. {@link NodeBeans} produces
 * these beans from the parts of the running node.
 *
 * <p>{@link GrammeNode} starts and stops the node with the application. {@link RunningNode} is its life cycle. {@link
 * NodeParts} holds its parts and shows how they fit together: the storage, one control loop, K data loops, and the
 * bridge to the other nodes. {@link MessageRouter} picks the loop for each message. A message about a key goes to the
 * loop that owns the key's partition. An answer goes to the loop whose number is part of the answer's id. All other
 * messages go to the control loop.
 *
 * <p>A {@link SerialLoop} runs tasks in order, on the event loops that bring them or, if they may wait for the disk, on
 * a worker thread. It also ticks when its plane asks for that: every few milliseconds while background work is
 * busy, and twice a second on an idle node. Each loop has a limited queue. When the queue is full, the loop refuses
 * clients' requests (503) and drops messages from other nodes, which the protocol tolerates. It never drops what the
 * node itself relies on, such as a new view or the notification that a write is durable. If a task throws an exception,
 * the loop ends and the node stops, because the loop's state may be inconsistent. States that are not in memory are
 * read by {@link dev.gramme.runtime.loops.DiskReaders}, while the loop goes on with other keys.
 *
 * <p>Slow work has its own threads, so that the control loop never stalls for long.
 * {@link dev.gramme.runtime.persistence.TopologyWriter} writes the ring to the disk, and the control plane announces a
 * ring only after that. {@link SeedResolver} looks up host names. {@code ClaimWorker} computes new rings.
 *
 * <p>When a node starts, Quarkus listens first, so that health checks get answers. Then the node opens its data
 * directory, replays the log, opens the bridge, and starts the loops. A ring in the data directory takes precedence
 * over the flags. A node that has no ring and is not listed in {@code --members} asks the seeds for one.
 *
 * <p>When a node stops, it has the drain timeout for these steps:
 *
 * <ol>
 *   <li>The readiness check fails, answers carry {@code Connection: close}, and the other members learn that this node
 *       will restart. They stop sending it requests but keep it in the ring.
 *   <li>For a moment the node still serves new requests, so that clients and load balancers find another node in time.
 *   <li>The node finishes the requests in flight and delivers the hints that it can.
 *   <li>It closes the loops and the bridge, writes everything in memory to the partitions' files, and marks the data
 *       directory as cleanly shut down. Only after a clean shutdown does the next boot keep its actors.
 * </ol>
 */
@NullMarked
package dev.gramme.runtime;

import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.loops.MessageRouter;
import dev.gramme.runtime.loops.SerialLoop;
import org.jspecify.annotations.NullMarked;
