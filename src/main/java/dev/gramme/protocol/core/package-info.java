/**
 * Types that the state machines of the data plane share: coordinator, replica, hints, transfers, anti-entropy and
 * purges.
 *
 * <p>The state machines are pure. Each event comes with an {@link EventContext}, which has the time, the
 * {@link ClusterState}, and the {@link Effects} through which they send messages and write to the disk. Interfaces that
 * are described as <i>ports</i> are implemented outside the package that uses them, so that the simulator and tests can
 * substitute their own.
 */
@NullMarked
package dev.gramme.protocol.core;

import org.jspecify.annotations.NullMarked;
