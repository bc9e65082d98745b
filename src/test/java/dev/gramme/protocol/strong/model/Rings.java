package dev.gramme.protocol.strong.model;

/**
 * The rings that a node knows. In the change, node 3 takes the place of node 0. A set of nodes is an int with one bit
 * for each, here and in the whole model.
 */
enum Rings {
    OLD(0b0111),
    BOTH(0b1111),
    NEW(0b1110);

    static final int LEAVING = 0;
    static final int GAINING = 3;

    /** The owners by any of the rings. */
    final int owners;

    Rings(int owners) {
        this.owners = owners;
    }

    static int only(int node) {
        return 1 << node;
    }

    static boolean contains(int nodes, int node) {
        return (nodes & only(node)) != 0;
    }

    static boolean containsAll(int nodes, int others) {
        return (nodes & others) == others;
    }

    Rings settled() {
        return this == BOTH ? OLD : this;
    }

    boolean hasOwner(int node) {
        return contains(owners, node);
    }

    /** Whether two of the three owners of each ring are among the nodes. */
    boolean isMajority(int nodes) {
        return this == BOTH ? OLD.isMajority(nodes) && NEW.isMajority(nodes) : Integer.bitCount(nodes & owners) >= 2;
    }
}
