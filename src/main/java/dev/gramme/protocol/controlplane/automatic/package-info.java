/**
 * Keeps a ring change that no operator has confirmed from doing harm: an eviction, a rejoin, or a step of automatic
 * scaling.
 *
 * <p>For example, n1 is about to evict n4. It first asks n2 and n3 for their free space and the size of each partition,
 * and proposes the change only because it fits. It goes on asking while the data is copied, and holds back its own
 * phase RECEIVED, so that no member can lock the change. Other writes now fill n3's disk, so n1 withdraws the change,
 * and notes that n3 needs more room than estimated. Had everything fitted, n1 would have let the change complete.
 *
 * <p>The conditions for a start are stricter than those for going on, so a withdrawn change does not start again until
 * its cause is gone.
 */
@NullMarked
package dev.gramme.protocol.controlplane.automatic;

import org.jspecify.annotations.NullMarked;
