/**
 * Membership and failure detection by gossip, based on SWIM (Das, Gupta, Motivala, DSN 2002) with the extensions of
 * Lifeguard (Dadgar, Phillips, Currey 2018).
 *
 * <p>The failure detector only decides where requests are routed. It never changes the ring: a node that is down has
 * not left the cluster (DeCandia et al. 2007, 4.8).
 *
 * <h2>How a failure is detected</h2>
 *
 * <p>{@link Swim} is one node's part of the protocol. In each {@linkplain Timings#periodMillis period}
 *
 * <ol>
 *   <li>the node pings one member, each in turn in a shuffled order ({@code ProbeOrder});
 *   <li>without an answer, it asks other members to ping that member ({@code MemberProbes});
 *   <li>if none of them gets an answer, it suspects the member ({@code Suspicion});
 *   <li>the member is down if it does not refute the suspicion in time.
 * </ol>
 *
 * <p>News about members is piggybacked on every message, as rumours. Each rumour is sent a limited number of times, in
 * a limited part of a message ({@code Dissemination}). Fresh rumours also go to a few members at once. So the traffic
 * of a node does not grow with the cluster.
 *
 * <p>For example, n3 is paused and misses a ping of n1. So n1 asks n2 to ping it too, n2 reports that it got no answer
 * either, and n1 spreads the rumour that n3 is suspect in its incarnation 7. When n3 resumes, it hears that rumour and
 * announces incarnation 8, which overrides the suspicion on every node. Had it stayed silent, it would have been
 * declared down.
 *
 * <h2>What is guaranteed</h2>
 *
 * <ul>
 *   <li><b>All nodes reach the same view</b>, whatever the order of messages. The knowledge of a node is a
 *       join-semilattice ({@code MembershipTable}): the latest descriptor that each member has published, and the
 *       latest accusation against it. If digests still differ once no rumour spreads any more, two nodes exchange
 *       everything.
 *   <li><b>A member is identified by its id</b>, not by its address or process. When a new process uses a member's id,
 *       it replaces the old one at once if that was down or about to restart, and otherwise as soon as nobody answers
 *       at the old address. If the old process does answer, the new one is refused ({@code DuplicateIdResolver}).
 *       {@link StartupRefusal} decides whether a refused process stops.
 *   <li><b>A slow node doubts itself first.</b> It does not blame others for the time in which it was paused, and it
 *       waits longer when it hears little ({@code LocalHealth}). A suspicion that no other member confirms lasts
 *       longer. Every message to a suspect tells it that it is suspected.
 *   <li><b>A node treats a member that it cannot reach itself as a suspect</b>, whatever other members say. It does not
 *       spread that observation ({@code PeerHealth}).
 *   <li><b>A planned restart raises no alarm.</b> Nobody probes or suspects a member that has announced one.
 *   <li><b>Old nodes are forgotten.</b> A node outside the ring that has been down for long is removed, and gossip does
 *       not bring it back ({@code RemovedMembers}).
 * </ul>
 *
 * <p>{@link Discovery} finds the cluster by configured members, by their last known addresses and by seeds.
 */
@NullMarked
package dev.gramme.protocol.membership;

import org.jspecify.annotations.NullMarked;
