package dev.gramme.sim.mutants;

import dev.gramme.sim.Tampering;

/** Mutants that acknowledge, forget or trust the wrong thing about their disks. */
final class DiskMutants {
    private DiskMutants() {}

    /** A node acknowledges writes before they are forced. */
    record AcknowledgesBeforeForce() implements Tampering {
        @Override
        public boolean acknowledgesBeforeForce() {
            return true;
        }
    }

    /** A node loses its hints whenever it stops. */
    record LosesHintsAtRestart() implements Tampering {
        @Override
        public boolean losesHintsAtRestart() {
            return true;
        }
    }

    /** A node returns corrupt records as if they were intact. */
    record IgnoresChecksums() implements Tampering {
        @Override
        public boolean ignoresChecksums() {
            return true;
        }
    }

    /** A node starts with the same actors after a crash, although it may have forgotten some of their writes. */
    record KeepsActorsAfterCrash() implements Tampering {
        @Override
        public ActorsAfterCrash actorsAfterCrash() {
            return ActorsAfterCrash.SAME;
        }
    }

    /** A node starts with the same actors after a crash and mints some of their dots again. */
    record ReusesDotsAfterCrash() implements Tampering {
        @Override
        public ActorsAfterCrash actorsAfterCrash() {
            return ActorsAfterCrash.SAME_WITH_REUSED_DOTS;
        }
    }

    /** A node caches what it has read from the disk, although it has written the key in the meantime. */
    record CachesOvertakenReads() implements Tampering {
        @Override
        public boolean cachesOvertakenReads() {
            return true;
        }
    }
}
