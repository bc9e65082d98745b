/**
 * Runs the production planes in place of {@code runtime}, in one thread. A {@link SimCluster} consists of machines
 * ({@link SimNode}), each with a disk, a clock and, while it is up, a {@link NodeProcess}. Mutants change a node
 * through {@link Tampering}.
 *
 * <p>For example, a data plane of n1 asks for a write and a message. The {@link EffectRunner} hands them to the
 * simulated disk and network, which schedule their results as later events. If n1 crashes, its process is discarded,
 * and the next one starts from what the disk has kept.
 */
@NullMarked
package dev.gramme.sim.cluster;

import org.jspecify.annotations.NullMarked;
