package dev.gramme.model.version;

/**
 * Checks that are always on, where a wrong state would lose data. A violation stops the node, so check only what this
 * process guarantees by itself, whatever clients, other nodes and the disk do.
 */
public final class Invariants {
    private Invariants() {}

    /** @param rule a constant that says what must hold, so that a check that passes allocates nothing */
    public static void check(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalStateException("invariant violated: " + rule);
        }
    }
}
