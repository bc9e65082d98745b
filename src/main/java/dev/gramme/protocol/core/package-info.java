/**
 * Types that the state machines of the data plane share. The <i>data plane</i> is the part of a node that handles keys:
 * coordinator, replica, hints, transfers, anti-entropy and purges. A node runs one on each of its <i>loops</i>, which
 * own separate partitions and handle one event at a time.
 *
 * <p>The state machines are pure. Each event comes with an {@link EventContext}, which has the time, the
 * {@link ClusterState}, and the {@link Effects} through which they send messages and write to the disk. Interfaces that
 * are described as <i>ports</i> are implemented outside the package that uses them, so that the simulator and tests can
 * substitute their own.
 */
@NullMarked
package dev.gramme.protocol.core;

import org.jspecify.annotations.NullMarked;
