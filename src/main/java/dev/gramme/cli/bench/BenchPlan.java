package dev.gramme.cli.bench;

import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;

/**
 * The parameters of a benchmark.
 *
 * @param nodes the addresses, which are asked in turn, and the credentials
 * @param reads the share of gets, 0 to 1
 * @param concurrency the number of clients of a closed loop, or the most requests in flight in an open loop
 * @param ratePerSecond the rate of an open loop; 0 for a closed loop. In a closed loop each client starts its next
 *     request when the last one is answered. In an open loop requests are due at this rate, whatever the responses do,
 *     and latency counts from when a request was due. So a stall of the server shows in full (no coordinated omission).
 * @param query the query of each request, with its question mark
 */
record BenchPlan(
        RestClient nodes,
        String bucket,
        KeyChooser chooser,
        int valueBytes,
        double reads,
        int concurrency,
        int ratePerSecond,
        long warmupNanos,
        long measuredNanos,
        String query,
        long seed) {

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    int keys() {
        return chooser.keys();
    }

    String path(int key) {
        return "/v1/kv/" + RestPaths.encodeBucket(bucket) + "/key-" + key + query;
    }

    /** Returns when the n-th request of an open loop is due, in nanoseconds after the start. */
    long dueNanos(long n) {
        return n / ratePerSecond * NANOS_PER_SECOND + n % ratePerSecond * NANOS_PER_SECOND / ratePerSecond;
    }

    /** Returns how many requests of an open loop are due in its first {@code nanos}. */
    long dueBefore(long nanos) {
        long count =
                nanos / NANOS_PER_SECOND * ratePerSecond + nanos % NANOS_PER_SECOND * ratePerSecond / NANOS_PER_SECOND;
        return dueNanos(count) < nanos ? count + 1 : count;
    }
}
