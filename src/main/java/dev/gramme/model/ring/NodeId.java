package dev.gramme.model.ring;

/**
 * The id of a node, unique in its cluster and the same for the node's whole life: 1 to 64 letters, digits, dots, dashes
 * or underscores.
 */
public record NodeId(String name) implements Comparable<NodeId> {
    private static final String NO_NAME = "\1";

    /**
     * Stands where a node id is required but no node is meant: the outbox, for example, is stored as hints for this
     * owner. No real node can have its name, and it comes before all other ids.
     */
    public static final NodeId NOBODY = new NodeId(NO_NAME);

    public NodeId {
        if (!isAllowed(name) && !name.equals(NO_NAME)) {
            throw new IllegalArgumentException("not a node id: '" + name
                    + "'. Use 1 to 64 letters, digits, dots, dashes or underscores, a letter or digit first");
        }
    }

    /** Each frame from a peer names a node, and a regular expression would take a new matcher for it. */
    private static boolean isAllowed(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetterOrDigit = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!isLetterOrDigit && (i == 0 || (c != '.' && c != '_' && c != '-'))) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= 64;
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
