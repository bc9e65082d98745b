package dev.gramme.sim.queries;

import dev.gramme.model.request.Reservation;
import dev.gramme.sim.engine.Randomness;

/** Refuses a share of all reservations, so that pages and reads in advance end early. */
record ScarceMemory(Randomness random, double refusedShare) implements Reservation {
    @Override
    public boolean take(long sizeBytes) {
        return !random.chance(refusedShare);
    }

    @Override
    public Reservation part(long fullBytes) {
        return fullBytes == Long.MAX_VALUE ? this : new ScarceMemory(random, 2 * refusedShare);
    }

    @Override
    public void release() {}

    @Override
    public String toString() {
        return "scarce memory";
    }
}
