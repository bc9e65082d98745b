/**
 * The commit log: it has every change before the node acknowledges it, and by default the change is also forced to the
 * disk.
 *
 * <p><b>Writing.</b> One thread writes for the whole node. It writes all waiting mutations as one frame
 * with one force ({@link CommitLog}). The log consists of segments, which checkpoints delete
 * when the stores hold what they say ({@link LogWriter}). A checkpoint also creates the next
 * segment ahead ({@link NextSegment}).
 *
 * <p><b>Recovery.</b> After a crash, {@link LogRecovery} replays the segments into the
 * memtables. It tells a last write that the crash cut short, which was never acknowledged, from damage to data that was
 * forced.
 *
 * <p><b>Frames and values.</b> Values lie in the log as clients sent them. Each frame bears a salt that no client can
 * guess ({@link LogFormat}), so a value that looks like a frame is never replayed.
 *
 * <p><b>Failures.</b> A full disk refuses writes until there is room. After a failed force nobody knows what is on the
 * disk, so the log accepts nothing more, and the node must stop.
 */
@NullMarked
package dev.gramme.storage.log;

import org.jspecify.annotations.NullMarked;
