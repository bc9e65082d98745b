package dev.gramme.protocol.watch;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** The random choices and the time of one {@link WatchSimulation}. */
final class Chance {
    final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    long nowNanos;

    private final SplittableRandom random;

    Chance(long seed) {
        random = new SplittableRandom(seed);
        for (Fault fault : Fault.values()) {
            if (random.nextBoolean()) {
                faults.add(fault);
            }
        }
    }

    boolean of(Fault fault) {
        return faults.contains(fault) && below(fault.rarity) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[below(choices.length)];
    }

    void passUpTo(long nanos) {
        nowNanos += random.nextLong(nanos);
    }
}
