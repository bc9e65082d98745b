package dev.gramme.sim.backups;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.sources.MergedCatalogue;
import dev.gramme.sim.history.Excuse;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * A simulated backup that was called complete.
 *
 * @param heldOutside the excuses for the writes that only unread nodes outside the ring had when it began
 * @param ofAllMembers the partitions for which no member is missing
 * @param catalogues those of its sources, as they were when it began
 */
public record MadeBackup(
        long beganNanos,
        Set<NodeId> sources,
        Map<Key, Map<Dot, Excuse>> heldOutside,
        SortedMap<Key, VersionSet> states,
        BitSet ofAllMembers,
        MergedCatalogue buckets,
        List<Catalogue> catalogues) {}
