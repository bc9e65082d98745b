package dev.gramme.it.measurements.sick;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The rows of the measurement, in the order in which they run. */
enum Sickness {
    HEALTHY("is healthy"),
    STUTTERS("stops for 0.5 s in every 3"),
    STARVED("gets 5% of its CPU time"),
    FROZEN("freezes"),
    SLOW_DISK("takes 300 ms for an fsync"),
    HUNG_DISK("has a hung disk"),
    RESTARTED("is restarted"),
    KILLED("is killed and started again"),
    RING_CHANGE("gains or loses partitions"),
    /** It comes last, because the node stays behind a proxy. */
    SLOW_LINK("has a link with 100 ms of delay");

    /** Completes "while one node …". */
    final String label;

    Sickness(String label) {
        this.label = label;
    }

    String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** @param options separated by commas; empty for all rows */
    static List<Sickness> named(String options) {
        List<String> known = Stream.of(values()).map(Sickness::option).toList();
        List<String> wanted = options.isEmpty() ? known : List.of(options.split(","));
        if (!known.containsAll(wanted)) {
            throw new IllegalArgumentException("--rows takes some of " + String.join(",", known) + ", not " + options);
        }
        return Stream.of(values()).filter(row -> wanted.contains(row.option())).toList();
    }
}
