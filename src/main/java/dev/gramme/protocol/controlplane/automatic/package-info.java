/**
 * Keeps a ring change that no operator has confirmed from doing harm: an eviction, a rejoin, or a step of automatic
 * scaling.
 *
 * <p>The node that proposes such a change first asks all others for their free space and the size of each partition,
 * and proposes only what fits. It goes on asking while the data is copied, and withdraws the change if a receiver runs
 * out of room. No member can lock the change until the proposer has seen that it fits. The conditions for a start are
 * stricter than those for going on, so a withdrawn change does not start again until its cause is gone.
 */
@NullMarked
package dev.gramme.protocol.controlplane.automatic;

import org.jspecify.annotations.NullMarked;
