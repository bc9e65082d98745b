/**
 * The simulator's {@code gramme backup} and {@code gramme restore}. {@link SimBackup} and {@link SimRestoreRun} ask
 * the real nodes, and leave the decisions to the classes that the commands use. They replace only the commands'
 * threads, HTTP requests and files.
 */
@NullMarked
package dev.gramme.sim.backups;

import org.jspecify.annotations.NullMarked;
