/**
 * Lets state machines read from the disk without holding up their loop. {@link DiskReads} is the port, and {@link
 * PolledLoad} and {@link PolledPage} adapt it to tasks that run with each tick.
 */
@NullMarked
package dev.gramme.protocol.core.reads;

import org.jspecify.annotations.NullMarked;
