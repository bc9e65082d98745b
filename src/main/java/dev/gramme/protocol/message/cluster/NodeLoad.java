package dev.gramme.protocol.message.cluster;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.protocol.message.Message;
import java.util.List;

/**
 * Counters and backlogs of one node, for operators to see. A node sends them in answer to a
 * {@link Message.LoadRequest}.
 *
 * @param atMillis the node's wall clock
 * @param requests a latency histogram of the clients' requests for single keys since its start
 * @param allRequests the total number of these requests. The histogram can't tell, because it lacks those that took
 *     longer than its highest bound
 * @param hints the number of writes that it keeps for other nodes
 * @param hintBytes their size
 * @param repairsLeft partitions that it still compares with other owners
 * @param incompletePartitions partitions that may have lost data
 * @param backgroundBytesPerSecond the rate that background work may have now; 0 if it has no limit
 * @param backgroundBytes read and written by background work since its start
 * @param repairedKeys keys that anti-entropy has repaired since its start
 * @param freeBytes what is left on the disk of its data directory
 * @param diskBytes the size of this disk; 0 if it is unknown
 */
public record NodeLoad(
        long atMillis,
        List<RequestCount> requests,
        long allRequests,
        long hints,
        long hintBytes,
        long repairsLeft,
        long incompletePartitions,
        long backgroundBytesPerSecond,
        long backgroundBytes,
        long repairedKeys,
        long freeBytes,
        long diskBytes) {

    /** @param count the requests that took no longer than {@code upToMicros} */
    public record RequestCount(long upToMicros, long count) {}

    public NodeLoad {
        requests = List.copyOf(requests);
    }

    public static void write(ByteWriter out, NodeLoad load) {
        out.int64(load.atMillis);
        out.list(load.requests, each -> out.varint(each.upToMicros).varint(each.count));
        out.varint(load.allRequests).varint(load.hints).varint(load.hintBytes).varint(load.repairsLeft);
        out.varint(load.incompletePartitions).varint(load.backgroundBytesPerSecond);
        out.varint(load.backgroundBytes).varint(load.repairedKeys);
        out.varint(load.freeBytes).varint(load.diskBytes);
    }

    public static NodeLoad read(ByteReader in) {
        long atMillis = in.int64("the time of a report");
        List<RequestCount> requests = in.list(
                "numbers of requests",
                /* leastBytesEach= */ 2,
                () -> new RequestCount(in.varint("a duration"), in.varint("a count")));
        return new NodeLoad(
                atMillis,
                requests,
                in.varint("the number of all requests"),
                in.varint("the number of hints"),
                in.varint("the size of hints"),
                in.varint("the number of repairs"),
                in.varint("the number of incomplete partitions"),
                in.varint("the rate of background work"),
                in.varint("the work in the background"),
                in.varint("the number of repaired keys"),
                in.varint("the free space of a disk"),
                in.varint("the size of a disk"));
    }
}
