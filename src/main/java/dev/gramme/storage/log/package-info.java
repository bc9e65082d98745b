/**
 * The commit log: every change is written here, and by default fsynced, before the node acknowledges it.
 *
 * <p><b>Writing.</b> One thread writes for the whole node. It writes all waiting mutations as one frame with one fsync
 * (group commit, {@link CommitLog}). The log consists of segments, which checkpoints delete once the files hold their
 * mutations ({@link LogWriter}). A checkpoint also creates the next segment ahead ({@link NextSegment}).
 *
 * <p><b>Recovery.</b> After a crash, {@link LogRecovery} replays the segments into the memtables. For example, n1
 * writes three waiting puts as frame 41, fsyncs it, and acknowledges them all. The power fails while it writes frame
 * 42. Recovery replays frame 41, and finds frame 42 broken. Nothing behind that frame says that it was fsynced, so it
 * is cut off as a torn write. If frame 43 did say so, acknowledged writes would be lost: n1 would report damage, replay
 * the rest, and rebuild its partitions from n2 and n3.
 *
 * <p><b>Frames and values.</b> The log holds values exactly as clients sent them. Each frame carries a salt that no
 * client can guess ({@link LogFormat}), so a value that looks like a frame is never replayed.
 *
 * <p><b>The log never refuses what memory shows.</b> The node checks for room before it makes a write. An admitted
 * entry is then written in its turn, or the node stops, so a crash always leaves a prefix of what readers have seen.
 * Entries wait while checkpoints, merges or rewrites are behind ({@link LogPause}), or the disk has no room
 * ({@link LogSpace}). For example, another program fills n1's disk just after n1 has admitted a put. The put waits, n2
 * and n3 acknowledge it, and n1 refuses further ones. It is written as soon as n1 has released its ballast.
 *
 * <p><b>Failures.</b> After a failed fsync nobody knows what is on the disk, so the log writes nothing more, and the
 * node must stop.
 */
@NullMarked
package dev.gramme.storage.log;

import org.jspecify.annotations.NullMarked;
