package dev.gramme.protocol.erasure;

import org.jspecify.annotations.Nullable;

/** Port: removes from a node's files the bytes that its current states no longer have. All but one method may block. */
public interface ErasableFiles {
    /**
     * Erases the log and the hint file, and fixes the garbage that {@link #erase} removes: all that was replaced or
     * removed before this call. Returns false if it must be repeated.
     */
    boolean begin();

    /** Returns whether the partition's file is durably erased, and otherwise has it rewritten in the background. */
    boolean erase(int partition);

    /** Returns why the last calls of {@link #begin} or {@link #erase} wait for an operator; null if they don't. */
    Hold.@Nullable Cause stall();

    /** Whether files were set aside, which only an operator deletes. */
    boolean hasQuarantine();

    /** Changes when a partition loses data or arrives as a file, which may hold its sender's garbage. Never blocks. */
    long upheavals();
}
