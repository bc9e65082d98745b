/**
 * Chooses the sources of a backup, and gives the verdict on it.
 *
 * <p>A backup is <em>complete</em> if it has intact copies from at least half of each partition's owners, in both rings
 * during a change. Any half overlaps any majority, so it then has every write that a majority of its owners had
 * acknowledged. If no member is lacking, it also has the writes that fewer owners or only fallbacks hold.
 *
 * <p>{@link BackupSources} decides which of the nodes that answer belong to the cluster, and which rings count. A
 * {@link PartitionRead} then chooses among the owners of one partition, and counts their copies.
 * {@link MergedCatalogue} combines the members' buckets and tables.
 */
@NullMarked
package dev.gramme.protocol.backup.sources;

import org.jspecify.annotations.NullMarked;
