package dev.gramme.protocol.index;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lets the partitions in which a new index has no values share one {@linkplain PassMarkers marker}, so that an index on
 * an empty bucket costs each data loop one write. Such a partition needs no pass, because all later values reach the
 * index through the outbox.
 *
 * <p>During one check of its partitions, a loop collects the empty ones. It then stores a marker in the lowest, which
 * <em>covers</em> the others. Checks and queries go through the partitions in ascending order, so they find it first.
 * Nothing is remembered between checks: if the marker is lost, or its partition gets another first owner, the next
 * check builds the uncovered partitions again.
 */
final class EmptyPartitions {
    /** By the hidden bucket of each index, the partitions that the markers found so far cover. Only for lookups. */
    private final Map<String, BitSet> covered = new HashMap<>();

    /** By hidden bucket, the empty partitions that still lack a marker. */
    private final SortedMap<String, BitSet> unmarked = new TreeMap<>();

    void markerFound(String hidden, MarkerValue marker) {
        if (!marker.covered().isEmpty()) {
            covered.computeIfAbsent(hidden, first -> new BitSet()).or(marker.covered());
        }
    }

    boolean isCovered(String hidden, int partition) {
        return covered.get(hidden) instanceof BitSet partitions && partitions.get(partition);
    }

    void add(String hidden, int partition) {
        unmarked.computeIfAbsent(hidden, first -> new BitSet()).set(partition);
    }

    /** Returns the steps that store the shared markers, by their partition. */
    SortedMap<Integer, List<Pass.Step>> endCheck(PassMarkers markers) {
        SortedMap<Integer, List<Pass.Step>> steps = new TreeMap<>();
        unmarked.forEach((hidden, partitions) -> {
            int passed = partitions.cardinality();
            int lowest = partitions.nextSetBit(0);
            partitions.clear(lowest);
            steps.computeIfAbsent(lowest, first -> new ArrayList<>())
                    .add(new Pass.Marker(markers.of(hidden, lowest), new MarkerValue(0, partitions), passed));
        });
        unmarked.clear();
        covered.clear();
        return steps;
    }
}
