/**
 * Measures a node's symptoms, whatever causes them: failing requests, errors, lost time, scarce resources, tasks
 * without progress, and bad connections.
 *
 * <p>{@link dev.gramme.runtime.vitals.VitalsWatch} samples them, and the doctor compares the {@link
 * dev.gramme.runtime.vitals.Vitals} of all members. To watch something else, add it to the node's {@link
 * dev.gramme.runtime.vitals.Sensors}; it needs no rule. Sampling sends no messages, because the bridge pings each peer
 * anyway.
 */
@NullMarked
package dev.gramme.runtime.vitals;

import org.jspecify.annotations.NullMarked;
