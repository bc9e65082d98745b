/**
 * Keeps the reclaiming of space in step with the writes. Stubs, purges and the expiry of tables all work in passes over
 * an index of times, and each has a {@link ReclaimPace}. As with merges, there are three stages: a pass yields to
 * clients, then stops yielding, and in the end slows writers down.
 */
@NullMarked
package dev.gramme.protocol.core.pace;

import org.jspecify.annotations.NullMarked;
