/**
 * Keeps enough of the disk free for the node to go on working. The {@link DiskBudget} admits clients' values only while
 * the flush of all accepted writes, a rewrite of the largest file and a reserve still fit. The {@link SpaceMonitor}
 * measures in a thread of its own, so no data loop waits for the file system.
 *
 * <p>For example, n1 has 3 GB free, of which its largest file would need 2 GB for a rewrite, and the reserve and
 * pending flushes need the rest. It refuses puts, but still takes deletes. Once their tombstones are purged, it has
 * room to rewrite that file, and so to give the space back.
 */
@NullMarked
package dev.gramme.storage.space;

import org.jspecify.annotations.NullMarked;
