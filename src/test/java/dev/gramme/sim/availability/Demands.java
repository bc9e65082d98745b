package dev.gramme.sim.availability;

import dev.gramme.model.ring.Key;

/**
 * The demands of a request on each node that takes part in it.
 *
 * @param isPut whether the nodes must write. The read of a strong key may have to
 * @param needsTime whether the asked node must refuse the request if it does not know the time
 */
record Demands(Key key, int partition, boolean isPut, boolean isStrict, boolean isLocal, boolean needsTime) {}
