/**
 * How the storage's background threads give way to clients ({@link FilePause}), and how they are stopped
 * ({@link ThreadShutdown}). Each pause has a limit, so busy clients slow maintenance down but never stop it.
 *
 * <p>For example, a checkpoint has flushed one partition while clients are busy. It charges the bytes to its budget,
 * and waits for at most 100 ms before the next file, so that the commit log's fsyncs don't queue behind its own.
 */
@NullMarked
package dev.gramme.storage.background;

import org.jspecify.annotations.NullMarked;
