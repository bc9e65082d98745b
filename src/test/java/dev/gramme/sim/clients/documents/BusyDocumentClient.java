package dev.gramme.sim.clients.documents;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.sim.clients.ReplyOrTimeout;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Feature;
import java.util.List;
import java.util.TreeSet;

/**
 * Changes a document while its first owner stores the change and stays silent, so that a node resends it. The client
 * then goes on until the document has forgotten that change, and may delete it. It never retries.
 */
public final class BusyDocumentClient {
    private static final int DOCUMENTS = 2;

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Randomness random;
    private final Key key;
    private final RequestOptions options = RequestOptions.DEFAULT.withTimeoutMillis(2_000);
    private final long endNanos;

    private BusyDocumentClient(SimCluster cluster, String name) {
        this.cluster = cluster;
        this.timeline = cluster.timeline();
        this.random = cluster.random().fork(name);
        this.key = Key.of(Bucket.DOCUMENTS, name);
        this.endNanos = timeline.nowNanos() + cluster.scenario().faultSeconds() * Timeline.SECOND;
    }

    /** Starts the clients of a simulation. They stop when its faults do. */
    public static void begin(SimCluster cluster) {
        for (int i = 0; i < DOCUMENTS && cluster.scenario().has(Feature.SHORT_MEMORIES); i++) {
            BusyDocumentClient client = new BusyDocumentClient(cluster, "busy" + i);
            client.timeline.at(client.random.between(client.timeline.nowNanos(), client.endNanos), client::run);
        }
    }

    private void run() {
        List<NodeProcess> informed = cluster.serving().stream()
                .filter(process -> cluster.node(process.node()).buckets().containsKey(Bucket.DOCUMENTS))
                .toList();
        if (informed.size() < 2) {
            return;
        }
        NodeId owner =
                cluster.rings().settled().owners(cluster.partitionOf(key)).getFirst();
        NodeProcess entry = random.pick(informed.stream()
                .filter(process -> !process.node().equals(owner))
                .toList());
        cluster.network().silentCoordinators().begin(key, owner);
        timeline.at(endNanos, this::end);
        add(entry, 1 + cluster.limits().retryWindow().documentChanges());
    }

    private void end() {
        cluster.network().silentCoordinators().end(key);
    }

    private void add(NodeProcess entry, int left) {
        if (timeline.nowNanos() >= endNanos
                || !cluster.serving().contains(entry)
                || (left == 0 && random.chance(0.5))) {
            end();
        } else if (left == 0) {
            delete(entry);
        } else {
            DocumentChange add = record(DocumentChange.Kind.ADD, CausalPast.NOTHING);
            send(entry, add.write(), command(add.write(), DocumentClient.patchOf(add)), () -> add(entry, left - 1));
        }
    }

    private void delete(NodeProcess entry) {
        entry.get(new GetCommand(key, options), outcome -> {
            if (outcome instanceof GetOutcome.Read read && timeline.nowNanos() < endNanos) {
                Write delete = record(
                                DocumentChange.Kind.DELETE,
                                cluster.history().documents().pastOf(read))
                        .write();
                send(
                        entry,
                        delete,
                        command(delete, new Action.Put(Content.delete())).withFound(read),
                        this::end);
            }
        });
    }

    private DocumentChange record(DocumentChange.Kind kind, CausalPast seen) {
        return cluster.history().documents().change("busy", key, kind, "", new TreeSet<>(), seen, 0);
    }

    private PutCommand command(Write write, Action action) {
        Action named = Actions.withIdempotencyKey(action, Bytes.utf8(write.name()));
        return new PutCommand(key, write.seen().context(), write.seen().time(), named, options);
    }

    private void send(NodeProcess entry, Write write, PutCommand command, Runnable then) {
        long invoked = timeline.nowNanos();
        long ahead = cluster.node(entry.node()).clock().aheadMillis();
        int w = cluster.quorums().ofWrite(entry.node(), options);
        new ReplyOrTimeout<PutOutcome>(timeline, (options.timeoutMillis() + 300) * Timeline.MILLI, outcome -> {
                    write.addAttempt(
                            new Write.Attempt(entry.node(), w, false, invoked, timeline.nowNanos(), ahead, outcome));
                    then.run();
                })
                .run(reply -> entry.put(command, reply));
    }
}
