package dev.gramme.client;

import java.util.Iterator;

/** Reads a listing or a stream of changes, one page at a time. */
interface Cursor<E> {
    boolean hasMore();

    /** Returns the task that reads the next page, which may be empty. Its iterator decodes values, and may throw. */
    Task<Iterator<E>> next();

    /**
     * Whether this follows changes. Then an interrupt or the client's end is its regular end, whereas a listing that is
     * cut short must fail. Its first page is empty, and only finds the position to start from.
     */
    default boolean isEndless() {
        return false;
    }

    /** Ends the requests that outlive a page. Any thread may call this. */
    default void close() {}
}
