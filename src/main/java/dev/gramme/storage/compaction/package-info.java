/**
 * Schedules the merges and rewrites of all partition files, in one thread ({@link Compactor}). Reads and flushes go on
 * meanwhile. {@link MergePace} keeps the backlog bounded, and {@code partition.files} does the work on each file.
 *
 * <p>For example, a bulk load makes checkpoints flush partition 7 again and again. At first its merges pause whenever
 * clients need the disk. When they fall behind, they stop pausing. If the backlog still grows, the commit log pauses
 * for a growing share of the time, so that the load slows down and reads stay fast.
 */
@NullMarked
package dev.gramme.storage.compaction;

import org.jspecify.annotations.NullMarked;
