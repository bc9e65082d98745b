/**
 * Admission control for background work, which yields to clients' requests (DeCandia et al. 2007, 6.5).
 *
 * <p>Transfers, exchanges of Merkle trees, hinted handoff, checkpoints, scrubs and backups compete with clients for the
 * same CPUs and disks. Each node's {@code BackgroundController} admits them in small slices:
 *
 * <ol>
 *   <li>{@code ForegroundLatency} measures the latency that clients see at each data plane ({@code LatencySignal}).
 *   <li>{@code SlowSamples} learns a baseline for each signal, and counts the slow samples.
 *   <li>Four times a second the controller halves the rate if too many samples were slow, or else raises it.
 *   <li>Each loop and thread with work gets a slice in turn.
 * </ol>
 *
 * <p>For example, 99% of n1's reads take at most 8 ms, so a read above 16 ms is slow. n1 begins to send a partition to
 * n4 at 512 KiB/s, and raises the rate while reads stay fast. At 40 MiB/s, three reads in a hundred are slow, so it
 * drops to 20 MiB/s and climbs again from there.
 *
 * <p>The rate never falls to zero, because postponed work piles up. {@code --background-pace=unlimited} switches the
 * controller off.
 */
@NullMarked
package dev.gramme.protocol.dataplane.background;

import org.jspecify.annotations.NullMarked;
