/**
 * Types that the state machines of the data plane share: the {@linkplain EventContext context} in which
 * each event is handled, the {@linkplain Outbox outbox} that collects their effects, and the ports and
 * reports that several of them use.
 */
@NullMarked
package dev.gramme.protocol.core;

import org.jspecify.annotations.NullMarked;
