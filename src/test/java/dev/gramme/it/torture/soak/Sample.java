package dev.gramme.it.torture.soak;

import java.util.List;
import java.util.Locale;

/**
 * One measurement of all nodes. Rates cover the time since the previous sample.
 *
 * @param clientMillis the CPU time of the test itself per request. Its work is constant, so this shows a host that has
 *     become slower
 */
record Sample(double seconds, double requestsPerSecond, double clientMillis, List<Usage> nodes) {
    static final String CSV_HEADER =
            "seconds,requests_per_second,client_cpu_ms,node,disk_mb,partitions_mb,log_mb,memory_mb,open_files,cpu_ms\n";

    /**
     * The resources of one node. A node that is down has only its disk.
     *
     * @param cpuMillis per request to any node
     */
    record Usage(
            double diskMegabytes,
            double partitionMegabytes,
            double logMegabytes,
            double memoryMegabytes,
            long openFiles,
            double cpuMillis) {}

    String csv() {
        StringBuilder rows = new StringBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            Usage node = nodes.get(i);
            rows.append(String.format(
                    Locale.ROOT,
                    "%.0f,%.1f,%.3f,n%d,%.1f,%.1f,%.1f,%.1f,%d,%.3f\n",
                    seconds,
                    requestsPerSecond,
                    clientMillis,
                    i + 1,
                    node.diskMegabytes,
                    node.partitionMegabytes,
                    node.logMegabytes,
                    node.memoryMegabytes,
                    node.openFiles,
                    node.cpuMillis));
        }
        return rows.toString();
    }
}
