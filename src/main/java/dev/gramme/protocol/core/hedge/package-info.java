/**
 * Keeps one sick node out of the tail latency (Dean and Barroso 2013, "The Tail at Scale"). Gets, pages, forwarded puts
 * and the commands for strong keys all follow the same three rules, through {@link Hedging}:
 *
 * <ol>
 *   <li>A request that has taken several times the {@link UsualLatency} of its kind is <em>hedged</em>: it also goes to
 *       the next owner.
 *   <li>A node that hedges keep overtaking is asked last for a while ({@link SlowNodes}). It is never excluded.
 *   <li>Slow means slower than the others. When all nodes are slow, the usual latency grows, and until it has, a
 *       {@link HedgeBudget} limits the hedges.
 * </ol>
 *
 * <p>A request that has timed out at a node needs no budget. It tries each further candidate once, but passes over
 * those whose {@link Backlog} shows that they are just as slow.
 *
 * <p>For example, the puts that n4 forwards usually take 5 ms. n1's disk stalls, so after 30 ms n4 also sends a put to
 * n2, which answers first. When that happens again within two seconds, n4 asks n1 last for 250 ms.
 *
 * <p>Nothing here is gossiped, so a node also avoids a peer that is slow only from where it stands. These rules affect
 * only speed. {@code coordinator.put.Offers} explains why a hedged write is safe.
 */
@NullMarked
package dev.gramme.protocol.core.hedge;

import org.jspecify.annotations.NullMarked;
