/**
 * The simulator's {@code gramme backup} and {@code gramme restore}. {@link SimBackup} is the only driver: it asks the
 * nodes' real readers, and leaves decisions and increments to the classes that the command uses. It replaces only the
 * command's threads, HTTP requests and files.
 */
@NullMarked
package dev.gramme.sim.backups;

import org.jspecify.annotations.NullMarked;
