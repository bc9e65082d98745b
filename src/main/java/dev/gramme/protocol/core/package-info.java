/**
 * Types that the state machines of the data plane share: the {@linkplain EventContext context} in which
 * each event is handled, the {@link Effects} that they ask for, and the ports and
 * reports that several of them use.
 */
@NullMarked
package dev.gramme.protocol.core;

import org.jspecify.annotations.NullMarked;
