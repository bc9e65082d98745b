package dev.gramme.it.torture.soak;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Two samples just after full garbage collections. Between these, resident memory climbs with the garbage, and its
 * peaks show only the size of the heap. A leak raises the troughs.
 */
record Troughs(Sample earlier, Sample last) {
    /** After a collection, less than this share of the previous sample is left. */
    private static final double DROP = 0.85;

    /** Returns the last trough and one well before it; empty if there are none, or the cycles have stopped. */
    static Optional<Troughs> of(Plan plan, List<Sample> samples, ToDoubleFunction<Sample> memory) {
        double[] megabytes = samples.stream().mapToDouble(memory).toArray();
        List<Sample> all = IntStream.range(1, samples.size())
                .filter(i -> megabytes[i] > 0 && megabytes[i] < DROP * megabytes[i - 1])
                .mapToObj(samples::get)
                .filter(sample -> sample.seconds() > Plan.BEFORE_OUTAGE.from() * plan.seconds())
                .toList();
        if (all.size() < 2) {
            return Optional.empty();
        }
        Sample last = all.getLast();
        double cycleSeconds = last.seconds() - all.get(all.size() - 2).seconds();
        if (plan.seconds() - last.seconds() > 1.2 * cycleSeconds) {
            return Optional.empty();
        }
        double distanceSeconds = (Plan.END.from() - Plan.RECOVERED.from()) * plan.seconds();
        return all.reversed().stream()
                .filter(earlier -> last.seconds() - earlier.seconds() >= distanceSeconds)
                .findFirst()
                .map(earlier -> new Troughs(earlier, last));
    }
}
