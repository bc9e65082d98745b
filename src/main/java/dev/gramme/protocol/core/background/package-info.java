/**
 * Lets background work share a node with clients (DeCandia et al. 2007, 6.5). Each kind of {@link BackgroundWork} asks
 * its {@link BackgroundBudget} before a slice of work, and reports afterwards what it has used. A budget shrinks while
 * clients need the node, but never to nothing. The controller behind the budgets is in {@code dataplane.background}.
 *
 * <p>The reclaiming of space must also keep up with the writes. Stubs, purges and the expiry of tables all work in
 * passes over an index of times, and each has a {@link ReclaimPace}. As with merges, there are three stages: a pass
 * yields to clients, then stops yielding, and in the end slows writers down.
 *
 * <p>For example, with an interval of 10 seconds, a pass stops yielding 5 seconds after it has reclaimed its first key.
 * If two passes in a row work for 40 seconds, twice the time allowed, the answers to writers are delayed by 100 ms.
 */
@NullMarked
package dev.gramme.protocol.core.background;

import org.jspecify.annotations.NullMarked;
