package dev.gramme.runtime.vitals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads what Linux counts for this process's network namespace and control groups. A missing number is 0. */
final class KernelCounters {
    private final Path root;

    KernelCounters(Path root) {
        this.root = root;
    }

    long sentPackets() {
        return ofNetwork("snmp", "Tcp:").getOrDefault("OutSegs", 0L);
    }

    /**
     * Losses in both directions: packets that arrived behind a gap, and retransmissions, except for attempts to connect
     * and for packets that turned out to have arrived.
     */
    long lostPackets() {
        Map<String, Long> details = ofNetwork("netstat", "TcpExt:");
        return ofNetwork("snmp", "Tcp:").getOrDefault("RetransSegs", 0L)
                + details.getOrDefault("TCPOFOQueue", 0L)
                - details.getOrDefault("TCPSynRetrans", 0L)
                - details.getOrDefault("TCPDSACKRecvSegs", details.getOrDefault("TCPDSACKRecv", 0L));
    }

    long cpuPeriods() {
        return field(groupOf("cpu").resolve("cpu.stat"), "nr_periods ");
    }

    long throttledPeriods() {
        return field(groupOf("cpu").resolve("cpu.stat"), "nr_throttled ");
    }

    Sensors.Use threads() {
        Path group = groupOf("pids");
        long limit = field(group.resolve("pids.max"), "");
        return limit == 0 ? Sensors.Use.UNKNOWN : new Sensors.Use(field(group.resolve("pids.current"), ""), limit);
    }

    /** In MiB, without the page cache, which the kernel can reclaim. */
    Sensors.Use memory() {
        Path group = groupOf("memory");
        Path stat = group.resolve("memory.stat");
        long limit = field(group.resolve("memory.max"), "");
        return limit > 0
                ? new Sensors.Use(field(stat, "anon ") >> 20, limit >> 20)
                : new Sensors.Use(
                        field(stat, "total_rss ") >> 20, field(group.resolve("memory.limit_in_bytes"), "") >> 20);
    }

    /** Version 1 has a hierarchy for each controller. A container may see its own group as the root. */
    private Path groupOf(String controller) {
        Path mount = root.resolve("sys/fs/cgroup");
        String group = "/";
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] parts = line.split(":", 3);
            if (List.of(parts[1].split(",", -1)).contains(controller)) {
                mount = mount.resolve(controller);
                group = parts[2];
                break;
            }
            group = parts[1].isEmpty() ? parts[2] : group;
        }
        Path own = mount.resolve(group.substring(1));
        return Files.isDirectory(own) ? own : mount;
    }

    /** These files have a line of names, and then one of numbers. */
    private Map<String, Long> ofNetwork(String file, String protocol) {
        List<String[]> rows = lines(root.resolve("proc/self/net").resolve(file)).stream()
                .filter(line -> line.startsWith(protocol))
                .map(line -> line.split(" ", -1))
                .toList();
        Map<String, Long> counts = new HashMap<>();
        for (int i = 1; rows.size() == 2 && i < Math.min(rows.get(0).length, rows.get(1).length); i++) {
            counts.put(rows.get(0)[i], number(rows.get(1)[i]));
        }
        return counts;
    }

    private static long field(Path file, String prefix) {
        return lines(file).stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> number(line.substring(prefix.length())))
                .findFirst()
                .orElse(0);
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException unlimited) {
            return 0;
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException notCounted) {
            return List.of();
        }
    }
}
