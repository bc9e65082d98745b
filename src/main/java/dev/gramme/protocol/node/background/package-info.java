/**
 * Background work gives way to clients' requests (DeCandia et al. 2007, 6.5).
 *
 * <p>Transfers, exchanges of Merkle trees, hinted handoff, checkpoints, scrubs and backups compete with clients for the
 * same processors and disks. One {@code BackgroundController} a node admits them in small slices:
 *
 * <ol>
 *   <li>{@code ForegroundLatency} measures what clients notice of each data plane ({@code LatencySignal}).
 *   <li>{@code SlowSamples} learns what is usual for each signal, and counts what is slow.
 *   <li>Four times a second the controller halves the rate if too much was slow, or else raises it by a step.
 *   <li>Each loop and thread with work gets a slice in turn.
 * </ol>
 *
 * <p>The rate never falls to zero, because postponed work piles up. {@code --background-pace=unlimited}
 * switches the controller off.
 */
@NullMarked
package dev.gramme.protocol.node.background;

import org.jspecify.annotations.NullMarked;
