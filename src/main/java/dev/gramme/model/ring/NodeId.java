package dev.gramme.model.ring;

import java.util.regex.Pattern;

/**
 * The id of a node, unique in its cluster and the same for the node's whole life: 1 to 64 letters, digits, dots, dashes
 * or underscores.
 */
public record NodeId(String name) implements Comparable<NodeId> {
    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private static final String NO_NAME = "\1";

    /**
     * A placeholder for file formats that have a field for a node id where no node is meant. It comes before all other
     * ids.
     */
    public static final NodeId NOBODY = new NodeId(NO_NAME);

    public NodeId {
        if (!ALLOWED.matcher(name).matches() && !name.equals(NO_NAME)) {
            throw new IllegalArgumentException("not a node id: '" + name
                    + "'. Use 1 to 64 letters, digits, dots, dashes or underscores, a letter or digit first");
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return this == other ? 0 : name.compareTo(other.name);
    }

    /** Written out, because the generated method is slow until the JVM has compiled it fully. */
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId id && name.equals(id.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return name;
    }
}
