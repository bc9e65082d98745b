/**
 * Says what a simulation runs, as data. A {@link Scenario} names the cluster's shape, its faults, its {@link Workload}
 * and its {@linkplain Feature features}. The {@link Swarm} draws one from a seed, and the same seed always draws the
 * same.
 *
 * <p>For example, {@code crashes + STRONG_KEYS + WRONG_CLOCK} is the named scenario {@code crashes} with one more
 * feature and one more fault. If a finding remains without {@code WRONG_CLOCK}, it does not depend on the clocks.
 */
@NullMarked
package dev.gramme.sim.scenario;

import org.jspecify.annotations.NullMarked;
