package dev.gramme.sim.clients;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.Write;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A client that knows only one node, such as a wiped founder, and writes to it while that node is alone. These writes
 * must survive, too: on that node's disk, until an operator has exported them.
 */
public final class SingleNodeWriter {
    /** Ends the line of the trace for each acknowledged write. */
    public static final String ACKNOWLEDGED_ALONE = "acknowledged a write all alone";

    private static final long THINK_NANOS = 10 * Timeline.MILLI;
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int MAX_WRITES = 30;
    private static final String KEY_PREFIX = "alone";

    private final SimCluster cluster;
    private final SimNode node;
    private int writes;

    public SingleNodeWriter(SimCluster cluster, SimNode node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** Starts to write. The node must have started before. */
    public void begin() {
        NodeProcess process = node.process();
        if (process != null && cluster.hasFoundedAgain(process) && writes < MAX_WRITES) {
            write(process);
            cluster.timeline().after(THINK_NANOS, this::begin);
        }
    }

    /** Sends some writes at once, before the node that has just started can hear from anybody. */
    public void burst(int count) {
        for (int i = 0; i < count && node.isUp(); i++) {
            write(Objects.requireNonNull(node.process()));
        }
    }

    /** Reads this client's keys from the founder's disk now, and writes each to the members until they accept it. */
    public static void exportAndImport(SimCluster cluster, SimNode founder) {
        IntStream.range(0, MAX_WRITES)
                .mapToObj(number -> Key.of(Bucket.SIBLINGS, KEY_PREFIX + number))
                .filter(key -> !founder.stored().mergedState(key).isEmpty())
                .forEach(key -> importSoon(cluster, key));
    }

    private static void importSoon(SimCluster cluster, Key key) {
        cluster.timeline().after(Timeline.SECOND, () -> {
            Runnable again = () -> importSoon(cluster, key);
            cluster.serving().stream()
                    .filter(member -> cluster.node(member.node()).isWorking())
                    .findFirst()
                    .ifPresentOrElse(
                            member -> new SingleNodeWriter(cluster, cluster.node(member.node()))
                                    .write(member, key, /* w= */ 2, () -> {}, again),
                            again);
        });
    }

    private void write(NodeProcess process) {
        Key key = Key.of(Bucket.SIBLINGS, KEY_PREFIX + writes++);
        write(process, key, /* w= */ 1, () -> node.note(ACKNOWLEDGED_ALONE), () -> {});
    }

    private void write(NodeProcess process, Key key, int w, Runnable ifAcknowledged, Runnable otherwise) {
        Write write = cluster.history().write("single node writer", key, false, CausalPast.NOTHING, 0);
        Content content =
                Content.value(Bytes.utf8(write.name()), "text/plain").withIdempotencyKey(Bytes.utf8(write.name()));
        RequestOptions options = RequestOptions.DEFAULT.withW(w).withTimeoutMillis(TIMEOUT_MILLIS);
        long invoked = cluster.timeline().nowNanos();
        long ahead = node.clock().aheadMillis();
        new ReplyOrTimeout<PutOutcome>(cluster.timeline(), 2L * TIMEOUT_MILLIS * Timeline.MILLI, outcome -> {
                    write.addAttempt(new Write.Attempt(
                            node.id(), w, false, invoked, cluster.timeline().nowNanos(), ahead, outcome));
                    (write.acknowledged() ? ifAcknowledged : otherwise).run();
                })
                .run(reply -> process.put(new PutCommand(key, CausalContext.EMPTY, 0, content, options), reply));
    }
}
