package dev.gramme.runtime.history;

import dev.gramme.api.cluster.ClusterHistory;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A ring buffer with one node's samples of an hour. The time decides the slot, so a repetition is harmless. */
final class SampleRing {
    static final int STEP_SECONDS = 10;
    static final int KEPT_SECONDS = 3_600;
    private static final int SLOTS = KEPT_SECONDS / STEP_SECONDS;

    private final long[] times = new long[SLOTS];
    private final double[][] values = new double[Measure.values().length][SLOTS];

    /** A copy that has passed through an older member has 0 for newer measures, so the larger value counts. */
    void put(long seconds, ToDoubleFunction<Measure> sample) {
        int slot = Math.floorMod(seconds / STEP_SECONDS, SLOTS);
        long time = seconds - seconds % STEP_SECONDS;
        boolean isRepeated = times[slot] == time;
        times[slot] = time;
        int row = 0;
        for (Measure measure : Measure.values()) {
            double[] line = values[row++];
            line[slot] = Math.max(isRepeated ? line[slot] : 0, sample.applyAsDouble(measure));
        }
    }

    void putAll(ClusterHistory.Samples samples, LongPredicate isWanted) {
        for (int i = 0; i < samples.times().size(); i++) {
            int index = i;
            if (isWanted.test(samples.times().get(i))) {
                put(samples.times().get(i), measure -> {
                    List<Double> line = samples.values().get(measure.key);
                    return line == null ? 0 : line.get(index);
                });
            }
        }
    }

    boolean hasAny(LongPredicate isWanted) {
        return LongStream.of(times).anyMatch(isWanted);
    }

    ClusterHistory.Samples read(String node, LongPredicate isWanted) {
        List<Integer> slots = IntStream.range(0, SLOTS)
                .filter(slot -> isWanted.test(times[slot]))
                .boxed()
                .sorted(Comparator.comparingLong(slot -> times[slot]))
                .toList();
        Map<String, List<Double>> lines = new LinkedHashMap<>();
        for (Measure measure : Measure.values()) {
            double[] row = values[lines.size()];
            lines.put(measure.key, slots.stream().map(slot -> row[slot]).toList());
        }
        return new ClusterHistory.Samples(
                node, slots.stream().map(slot -> times[slot]).toList(), lines);
    }
}
