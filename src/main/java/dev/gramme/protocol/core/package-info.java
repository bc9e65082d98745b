/**
 * Types that the state machines of the data plane share: coordinator, replica, hints, transfers, anti-entropy and
 * purges.
 *
 * <p>The state machines are pure. Each event comes with an {@link EventContext}, which has the time, the
 * {@link ClusterState}, and the {@link Effects} through which they send messages and write to the disk. Interfaces that
 * are described as <i>ports</i> are implemented outside the package that uses them, so that the simulator and tests can
 * substitute their own.
 *
 * <p>For example, n2 receives a replica write from n1. Its state machine calls {@link Effects#persist}, and registers a
 * {@link WriteWaiter} for the {@link WriteId} that it gets. When the event has been handled, the runtime appends the
 * {@link Mutation} to the commit log. A later event reports that it is durable, and only then does the waiter ask for
 * the acknowledgement to be sent to n1.
 *
 * <p>A page size, queue bound or timeout that no promise depends on should be a {@link Knob}. The simulator shrinks
 * those, and so reaches the code for a full page or queue with little data.
 *
 * <p>The subpackages hold what only some state machines need:
 *
 * <ul>
 *   <li>{@code replica} has the ports to this node's own data, and {@code reads} reads it without blocking the loop.
 *   <li>{@code client} sends a node's own reads and writes, and {@code pending} tracks its background requests.
 *   <li>{@code hedge} avoids slow nodes, and {@code background} throttles the work that no client waits for.
 *   <li>{@code history} has the changes that a strong key keeps for its stream.
 *   <li>{@code report} has the counters and reports for operators.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.core;

import org.jspecify.annotations.NullMarked;
