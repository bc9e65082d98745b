/**
 * Coordinates clients' gets and puts: sloppy quorums with hinted handoff, hedged reads and read repair (DeCandia et al.
 * 2007, 4.5, 4.6, 5).
 *
 * <h2>Where to start</h2>
 *
 * <p>{@code Coordinator}, in {@code dispatch}, starts each request as an {@link Operation}: a state machine that
 * follows the request from its first message to its last, like the state machine for each request in section 5 of the
 * paper. Suppose that n1, n2 and n3 own a key, R = W = 2, and the client asks n4:
 *
 * <ul>
 *   <li><b>A put</b> is coordinated by an owner, so n4 forwards it to n1. n1 creates the new version, sends it to n2
 *       and n3, and answers when two nodes have stored it. If n3 is down or silent, a fallback keeps the version as a
 *       hint.
 *   <li><b>A get</b> is coordinated by n4 itself. It reads n1 and n2, also asks n3 if one of them is slow, returns the
 *       merged versions, and repairs stale replicas.
 *   <li><b>A listing</b> is answered page by page. n4 merges the pages of n1 and n2, and gets the keys on which they
 *       differ.
 * </ul>
 *
 * <p>This package has what the operations share. {@link Admission} decides whether a request may begin,
 * {@link QuorumRules} how many replies it needs, {@link ReplicaSelector} which nodes it asks, and {@code core.hedge}
 * when it asks more. {@link OperationTable} holds the operations in progress. Requests for strong buckets leave through
 * the {@link Proposer} port.
 *
 * <p>A <em>batch</em> is a client's request with several writes. Its puts of one key's <em>records</em> (values with a
 * sort key) are separate operations, but a node must store them together. So they take each step in the same event, and
 * limits and timeouts must treat them all alike.
 *
 * <p>A <em>suspect</em> is a member that has missed a ping of the failure detector, but does not count as down yet.
 * Unless too few others are up, the view calls it neither readable nor writable, though it {@code mayAnswer} and {@code
 * mayStore}. A <em>site</em> is a data centre, and the nodes in this node's own site are <em>near</em>. A
 * <em>document</em> is a JSON value in a bucket with the policy {@code merge}. A <em>delta</em> is the difference
 * between its new state and an earlier one, the <em>base</em>.
 *
 * <p>Each data loop handles one event at a time and has its own coordinator. So nothing here needs a lock, and nothing
 * reads a clock or sends a message by itself: the time and the collector of effects come with each event
 * ({@link dev.gramme.protocol.core.EventContext}).
 *
 * <p>A reply carries the id of its request, by which it finds its operation. Messages may be lost, duplicated and
 * reordered: an operation takes a reply only from a node that it has asked and that has not answered yet.
 *
 * <h2>What it guarantees</h2>
 *
 * <ul>
 *   <li>An acknowledged put is durable at W nodes. With R + W &gt; N and all owners up, every read sees it.
 *   <li>Each owner that did not store the put has a hint at some node, unless the coordinator stops before it has tried
 *       everything.
 *   <li>A put is reported as failed only if no node has written anything. If W nodes can't be counted after the version
 *       was written, the put is indeterminate: it may appear later.
 *   <li>A put that two nodes coordinate is one write: both versions carry its idempotency key and collapse into one.
 *   <li>A request asks suspects last, but it asks them, and waits for them until they are down.
 *   <li>No request outlives its deadline. The number of requests in progress is bounded, and so is the number of
 *       messages in flight to one peer.
 * </ul>
 *
 * <h2>While the ring changes</h2>
 *
 * <p>There are two sets of owners then ({@link dev.gramme.model.ring.Topology}). A put goes to both and needs W
 * replicas for each set. A get asks only the owners by the ring that this node reads from, and those overlap with every
 * put.
 *
 * <ul>
 *   <li>Few nodes may be up. So an owner by one ring may also be the fallback for an owner by the other: it keeps its
 *       own replica, with a hint that points to it ({@code Places}).
 *   <li>A new owner refuses writes until it knows which tombstones were purged, mostly for some 50 ms. There may be no
 *       fallback for it, so a put that needs it asks it again.
 *   <li>Members begin and end a change one after the other. A new owner that has not heard of the change is asked again
 *       until the deadline. A former owner that has ended the change needs no replica ({@code NonOwner}).
 *   <li>A request keeps the owners with which it began. {@code Coordinator.isCaughtUp} tells when no unanswered request
 *       of an earlier topology is left. Only then does this node tell other members that it has entered the next phase.
 *   <li>Old owners are preferred as coordinators. A new owner that has not received the partition yet would write a
 *       correct version, but could not tell the client about its siblings.
 * </ul>
 *
 * <p>A strict request counts only the owners in the ring with which it began, and only if they agree that they are: a
 * member may have been removed while it was cut off, and not know that others own the key now.
 */
@NullMarked
package dev.gramme.protocol.coordinator;

import org.jspecify.annotations.NullMarked;
