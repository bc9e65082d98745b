package dev.gramme.runtime.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Samples the CPU time and memory that Linux grants this process. A number that can't be read is 0. */
final class ProcessSampler {
    /** The fields utime and stime, in hundredths of a second. The name in parentheses may contain anything. */
    private static final Pattern CPU_TICKS = Pattern.compile(".*\\)(?: \\S+){11} (\\d+) (\\d+)");

    private static final Pattern RUN_QUEUE_NANOS = Pattern.compile("\\d+ (\\d+)");
    private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s*(\\d+)");

    private final Path process;
    private final DoubleSupplier pausedShare;
    private long cpuTicks;
    private Map<String, Long> waitNanosByThread = Map.of();

    /** @param process its directory in {@code /proc} */
    ProcessSampler(Path process, DoubleSupplier pausedShare) {
        this.process = process;
        this.pausedShare = pausedShare;
        sample(1);
    }

    /** @param seconds since the previous sample */
    Map<Measure, Double> sample(double seconds) {
        long ticksBefore = cpuTicks;
        cpuTicks = Math.max(cpuTicks, sum("stat", CPU_TICKS));
        return Map.of(
                Measure.CPU,
                (cpuTicks - ticksBefore) / seconds,
                Measure.CPU_WAIT,
                (double) Math.min(100, Math.round(longestWaitNanos() / 1e7 / seconds)),
                Measure.MEMORY,
                1024.0 * sum("status", RESIDENT_KIB),
                Measure.PAUSED,
                100 * pausedShare.getAsDouble());
    }

    /** A sum would grow with the number of threads, and a mean would hide a starved loop among idle threads. */
    private long longestWaitNanos() {
        Map<String, Long> before = waitNanosByThread;
        waitNanosByThread = new HashMap<>();
        long longest = 0;
        for (String thread :
                Objects.requireNonNullElse(process.resolve("task").toFile().list(), new String[0])) {
            long nanos = sum("task/" + thread + "/schedstat", RUN_QUEUE_NANOS);
            if (nanos > 0) {
                waitNanosByThread.put(thread, nanos);
                longest = Math.max(longest, nanos - before.getOrDefault(thread, nanos));
            }
        }
        return longest;
    }

    /** Adds up the groups of the pattern's first match. */
    private long sum(String file, Pattern numbers) {
        try {
            Matcher found = numbers.matcher(Files.readString(process.resolve(file), StandardCharsets.ISO_8859_1));
            return found.find()
                    ? IntStream.rangeClosed(1, found.groupCount())
                            .mapToLong(i -> Long.parseLong(found.group(i)))
                            .sum()
                    : 0;
        } catch (IOException notCounted) {
            return 0;
        }
    }
}
