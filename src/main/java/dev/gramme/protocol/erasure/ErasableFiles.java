package dev.gramme.protocol.erasure;

/** Port: removes from a node's files the bytes that its current states no longer have. All but one method may block. */
public interface ErasableFiles {
    /**
     * Erases the log and the hint file, and fixes the garbage that {@link #erase} removes: all that was replaced or
     * removed before this call. Returns false if it must be repeated.
     */
    boolean begin();

    /** Returns whether the partition's file is durably erased, and otherwise has it rewritten in the background. */
    boolean erase(int partition);

    /** Whether files were set aside, which only an operator deletes. */
    boolean hasQuarantine();

    /** Changes when a partition loses data or arrives as a file, which may hold its sender's garbage. Never blocks. */
    long upheavals();
}
