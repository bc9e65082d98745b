package dev.gramme.model.request;

/**
 * Accounts for the memory that one request holds at the node that received it, so that concurrent requests for large
 * values can't exhaust the heap. The HTTP layer implements it. It travels with the request's commands, and whichever of
 * the node's data loops reads a value reserves its size before keeping it. Thread-safe, because several may do so at
 * once.
 */
public interface Reservation {
    /**
     * For a node's internal requests, whose memory is limited in other ways. It grants everything, and so do its parts.
     */
    Reservation UNCOUNTED = new Reservation() {
        @Override
        public boolean take(long sizeBytes) {
            return true;
        }

        @Override
        public Reservation part(long fullBytes) {
            return this;
        }

        @Override
        public void release() {}

        @Override
        public String toString() {
            return "uncounted";
        }
    };

    /** Reserves more memory, and returns false if there is no room. A size of 0 only asks whether a part is full. */
    boolean take(long sizeBytes);

    /**
     * Returns a part that can be released earlier, as a window for reading ahead. It refuses more while it holds {@code
     * fullBytes} or more, and permanently once the whole has had no room for it.
     */
    Reservation part(long fullBytes);

    default Reservation part() {
        return part(Long.MAX_VALUE);
    }

    /** Gives back everything, including the parts, and refuses whatever is asked for later. */
    void release();
}
