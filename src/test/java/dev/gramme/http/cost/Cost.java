package dev.gramme.http.cost;

/**
 * The work of all nodes for one request.
 *
 * @param bytes of the messages between nodes
 * @param entries the states and names that stores have returned; a search that finds nothing counts as one
 */
record Cost(long messages, long bytes, long entries) {
    static final Cost NONE = new Cost(0, 0, 0);

    Cost plus(Cost other) {
        return new Cost(messages + other.messages, bytes + other.bytes, entries + other.entries);
    }

    Cost times(double factor) {
        return new Cost((long) (messages * factor), (long) (bytes * factor), (long) (entries * factor));
    }

    Cost min(Cost other) {
        return new Cost(
                Math.min(messages, other.messages), Math.min(bytes, other.bytes), Math.min(entries, other.entries));
    }

    boolean isWithin(Cost limit) {
        return min(limit).equals(this);
    }

    @Override
    public String toString() {
        return "%3d messages, %5d bytes, %3d entries".formatted(messages, bytes, entries);
    }
}
