/**
 * Chooses the sources of a backup, and decides whether it is complete.
 *
 * <p>A backup is <em>complete</em> if it has intact replicas from at least half of each partition's owners, in both
 * rings during a change. Any half overlaps any majority, so it then has every write that a majority of its owners had
 * acknowledged. If no member is missing, it also has the writes that fewer owners or only fallbacks hold.
 *
 * <p>For example, n1, n2 and n3 own a partition, and n3 is down. n1 and n2 report the same Merkle root, so the backup
 * reads only one of them, and counts two replicas. It is complete, but names n3 as missing, because a write with W = 1
 * may be there alone. With different roots, it would read both and merge their states.
 *
 * <p>{@link BackupSources} decides which of the nodes that answer belong to the cluster, and which rings count. A
 * {@link PartitionRead} then chooses among the owners of one partition, and counts their replicas.
 * {@link MergedCatalogue} combines the members' buckets and tables.
 */
@NullMarked
package dev.gramme.protocol.backup.sources;

import org.jspecify.annotations.NullMarked;
