/**
 * Moves pending changes from memory to the data files, so that the commit log stays short. A segment of the log is
 * deleted only after every file that needs it has been fsynced, and the file {@code checkpoint} names that version. So
 * a crash at any step loses nothing.
 *
 * <p>The {@link Checkpointer} decides when a {@link Checkpoint} is due, {@link CheckpointChoice} which files it writes,
 * and {@link CheckpointPace} how fast. The checkpointer also starts the {@link HintCompaction}.
 *
 * <p>For example, segment 12 has many writes to partition 7, and one to partition 9. A checkpoint flushes only
 * partition 7, because a tiny flush would cost an fsync and more merging later. It keeps segment 12, and records that
 * the replay for partition 9 begins there. A later checkpoint flushes partition 9, and then deletes the segment.
 */
@NullMarked
package dev.gramme.storage.checkpoint;

import org.jspecify.annotations.NullMarked;
