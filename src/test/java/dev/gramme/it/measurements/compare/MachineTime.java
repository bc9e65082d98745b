package dev.gramme.it.measurements.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The CPU time of the whole machine, in the ticks of {@code /proc/stat}.
 *
 * @param idle includes the waits for disks
 * @param steal the time in which the host of a virtual machine ran something else
 */
record MachineTime(long total, long idle, long steal) {
    static MachineTime now() throws IOException {
        return parse(Files.readAllLines(Path.of("/proc/stat")).getFirst());
    }

    /** The columns are user, nice, system, idle, iowait, irq, softirq and steal. Later ones are part of the first. */
    static MachineTime parse(String line) {
        long[] ticks = Arrays.stream(line.split(" +"))
                .skip(1)
                .limit(8)
                .mapToLong(Long::parseLong)
                .toArray();
        return new MachineTime(Arrays.stream(ticks).sum(), ticks[3] + ticks[4], ticks[7]);
    }

    double stealPercentSince(MachineTime earlier) {
        return 100.0 * (steal - earlier.steal) / (total - earlier.total);
    }

    double busyPercentSince(MachineTime earlier) {
        return 100 - 100.0 * (idle - earlier.idle) / (total - earlier.total);
    }
}
