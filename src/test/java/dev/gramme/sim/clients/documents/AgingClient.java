package dev.gramme.sim.clients.documents;

import dev.gramme.model.document.crdt.StoredChanges;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.sim.clients.RecordedRequests;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.RareCase;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.CausalPast;
import dev.gramme.sim.history.DocumentChange;
import dev.gramme.sim.scenario.Feature;
import java.util.TreeSet;

/** Gives the keys that other clients use most a long past: each write has a new actor, as after a crash. */
public final class AgingClient {
    private static final String NAME = "aging";
    private static final int ROUNDS = 36;
    private static final long ROUND_NANOS = 15 * Timeline.MILLI;

    /** The first owner answers alone, so that a round takes no longer between distant sites. */
    private static final RequestOptions OPTIONS =
            RequestOptions.DEFAULT.withR(1).withW(1).withTimeoutMillis(2_000);

    private final SimCluster cluster;
    private final RecordedRequests requests;

    private AgingClient(SimCluster cluster) {
        this.cluster = cluster;
        this.requests = new RecordedRequests(cluster, NAME);
    }

    /** Runs the cluster until its keys are old, if the scenario has aged keys or long contexts. */
    public static void run(SimCluster cluster) {
        if (cluster.scenario().has(Feature.AGED_KEYS) || cluster.scenario().has(Feature.LONG_CONTEXTS)) {
            new AgingClient(cluster).age();
        }
    }

    private void age() {
        Key document = cluster.key(Bucket.DOCUMENTS, "doc", 0);
        for (int round = 0; round < ROUNDS; round++) {
            replace(cluster.key(Bucket.SIBLINGS, "hot", 0));
            replace(cluster.key(Bucket.LAST_WRITE_WINS, "hot", 0));
            if (cluster.scenario().has(Feature.AGED_KEYS)) {
                increment(document);
            }
            cluster.timeline().runUntil(cluster.timeline().nowNanos() + ROUND_NANOS);
            cluster.nodes().forEach(node -> node.dots().startAsNewActors());
        }
        if (cluster.mergedState(document).values().stream()
                .map(StoredChanges::of)
                .anyMatch(log -> log.context().size() >= 24 && !log.forgotten().isEmpty())) {
            cluster.reached(RareCase.DOCUMENT_AGED);
        }
    }

    private void replace(Key key) {
        NodeProcess owner = firstOwner(key).process();
        requests.get(owner, key, OPTIONS, outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                CausalPast past = cluster.history().pastOf(read.versions(), null);
                requests.put(owner, cluster.history().write(NAME, key, false, past, 0), OPTIONS, ignored -> {});
            }
        });
    }

    private void increment(Key key) {
        SimNode owner = firstOwner(key);
        // The owner may not have heard of the bucket yet.
        if (owner.buckets().containsKey(key.bucket())) {
            DocumentChange add = cluster.history()
                    .documents()
                    .change(NAME, key, DocumentChange.Kind.ADD, "", new TreeSet<>(), CausalPast.NOTHING, 0);
            Action action = Actions.withIdempotencyKey(
                    DocumentClient.patchOf(add), Bytes.utf8(add.write().name()));
            PutCommand command = new PutCommand(key, CausalContext.EMPTY, 0, action, OPTIONS);
            requests.send(
                    owner.process(),
                    add.write(),
                    OPTIONS,
                    reply -> owner.process().put(command, reply),
                    ignored -> {});
        }
    }

    private SimNode firstOwner(Key key) {
        return cluster.node(
                cluster.rings().settled().owners(cluster.partitionOf(key)).getFirst());
    }
}
