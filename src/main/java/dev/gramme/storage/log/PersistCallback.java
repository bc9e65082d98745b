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

    /** Whether mutations are durable. Readers see them in any case. */
    enum Outcome {
        /** They are in the log, and fsynced unless the configured {@link Durability} defers that. */
        DURABLE,
        /** The log is broken or closed. Nothing becomes durable any more, and the node must stop. */
        BROKEN
    }
}
