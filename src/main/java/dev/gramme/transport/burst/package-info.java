/**
 * Postpones the wake-ups of other threads until an event loop has finished the work at hand, so that the messages of a
 * batch share frames. A wake-up is never dropped, and never waits for a timer.
 */
@NullMarked
package dev.gramme.transport.burst;

import org.jspecify.annotations.NullMarked;
