/**
 * Simulated disks, which can be slow, full, corrupt, wiped or rolled back. {@link RealEngineKeepsWrites} checks that
 * the real storage engine keeps what they assume.
 */
@NullMarked
package dev.gramme.sim.disk;

import org.jspecify.annotations.NullMarked;
