/**
 * Lets state machines read from the disk without holding up their loop. {@link DiskReads} is the port, and {@link
 * PolledLoad} and {@link PolledPage} adapt it to tasks that run with each tick.
 *
 * <p>For example, hinted handoff needs this node's replicas of 50 keys that are not in memory. In one tick it polls its
 * {@link PolledLoad}, which starts the reads on another thread and returns false. The loop goes on serving clients. In
 * a later tick the poll returns true, and the task finds the keys in memory.
 */
@NullMarked
package dev.gramme.protocol.core.reads;

import org.jspecify.annotations.NullMarked;
