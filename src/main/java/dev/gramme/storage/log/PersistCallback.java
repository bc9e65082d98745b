package dev.gramme.storage.log;

import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.settings.Durability;

/**
 * Called once with the outcome of a {@link NodeStorage#persist}. It usually runs on the commit log's thread, so it must
 * neither wait nor do work of its own.
 */
@FunctionalInterface
public interface PersistCallback {
    void persisted(Outcome outcome);

    /**
     * Whether mutations are durable. They were applied in memory before they were queued for the log, so readers see
     * them in any case. Only the drop or quarantine of a partition is undone if the log refuses it.
     */
    enum Outcome {
        /** They are in the log, and fsynced unless the configured {@link Durability} defers that. */
        DURABLE,
        /**
         * The disk or the log's queue is full, so the write must not be acknowledged. Nor is it certain to be lost: a
         * later checkpoint may flush it from memory, and nothing reports that.
         */
        FULL,
        /** The log is broken. Nothing becomes durable any more, and the node must stop. */
        BROKEN
    }
}
