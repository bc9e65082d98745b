package dev.gramme.sim.clients;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.Write;
import dev.gramme.sim.scenario.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads every key at R = N through two nodes, one after the other, once the cluster has converged. */
public final class FinalReads {
    private static final int ROUNDS = 2;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int MAX_PAUSES = 5_000;
    private static final long PAUSE_NANOS = 2 * Timeline.MILLI;
    private static final long MAX_WAIT_NANOS = 3 * Timeline.SECOND;

    private final SimCluster cluster;
    private final SortedMap<Key, VersionSet> merged = new TreeMap<>();
    private final SortedMap<Key, List<Read>> reads = new TreeMap<>();

    public FinalReads(SimCluster cluster) {
        this.cluster = cluster;
    }

    public List<FinalState> read() {
        SortedSet<Key> keys = new TreeSet<>();
        for (Write write : cluster.history().writes()) {
            keys.add(write.key());
        }
        for (Key key : keys) {
            ConflictPolicy policy =
                    Bucket.isLastWriteWins(key) ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
            merged.put(key, cluster.mergedState(key).resolve(policy));
            reads.put(key, new ArrayList<>());
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (Key key : keys) {
                read(key, round);
                advance(PAUSE_NANOS);
            }
            awaitAnswers();
            if (round == 0 && mayStillChange()) {
                advance(MAX_WAIT_NANOS);
            }
        }
        readDocuments();
        List<FinalState> finalStates = new ArrayList<>();
        for (Key key : keys) {
            SortedMap<NodeId, VersionSet> statesOfOwners = new TreeMap<>();
            for (NodeId owner : cluster.rings().settled().owners(cluster.partitionOf(key))) {
                statesOfOwners.put(owner, cluster.node(owner).disk().visible().state(key));
            }
            finalStates.add(
                    new FinalState(key, Bucket.isLastWriteWins(key), merged.get(key), statesOfOwners, reads.get(key)));
        }
        return finalStates;
    }

    /** Whether the keys of a converged cluster may yet be purged or expire. */
    private boolean mayStillChange() {
        return cluster.isPurging() || cluster.workload().ttlShare() > 0;
    }

    /** Waits for the reads and their repairs. Background work may keep other requests in flight for ever. */
    private void awaitAnswers() {
        long deadlineNanos = cluster.timeline().nowNanos() + MAX_WAIT_NANOS;
        while (cluster.timeline().nowNanos() < deadlineNanos
                && cluster.serving().stream().anyMatch(FinalReads::isBusy)) {
            advance(10 * PAUSE_NANOS);
        }
    }

    private static boolean isBusy(NodeProcess process) {
        return process.requestsInFlight() > 0 || process.unansweredRequests() > 0;
    }

    /** A tiny queue would rightly refuse a read while others are in flight, or wait for their loop. */
    private void awaitRoom(NodeProcess process) {
        for (int i = 0; i < MAX_PAUSES && cluster.scenario().has(Feature.TINY_QUEUES) && isBusy(process); i++) {
            advance(PAUSE_NANOS);
        }
    }

    private void advance(long nanos) {
        cluster.timeline().runUntil(cluster.timeline().nowNanos() + nanos);
    }

    /** Reads each document at all nodes. */
    private void readDocuments() {
        RecordedRequests requests = new RecordedRequests(cluster, Read.FINAL_READER);
        RequestOptions options = RequestOptions.STRICT
                .withR(cluster.rings().settled().owners(0).size())
                .withTimeoutMillis(TIMEOUT_MILLIS);
        for (Key key : cluster.history().documents().keys()) {
            for (NodeProcess process : cluster.serving()) {
                awaitRoom(process);
                requests.get(process, key, options, ignored -> {});
            }
            advance(PAUSE_NANOS);
        }
        awaitAnswers();
    }

    private void read(Key key, int round) {
        List<SimNode> nodes = cluster.rings().settled().memberIds().stream()
                .map(cluster::node)
                .toList();
        SimNode asked = nodes.get((key.hashCode() + round & 0x7fffffff) % nodes.size());
        NodeProcess process = asked.process();
        if (process == null) {
            return;
        }
        awaitRoom(process);
        int r = cluster.rings().settled().owners(0).size();
        RequestOptions options = RequestOptions.STRICT.withR(r).withTimeoutMillis(TIMEOUT_MILLIS);
        long invoked = cluster.timeline().nowNanos();
        long aheadAtStart = asked.clock().aheadMillis();
        new ReplyOrTimeout<GetOutcome>(
                        cluster.timeline(),
                        2L * TIMEOUT_MILLIS * Timeline.MILLI,
                        outcome -> reads.get(key)
                                .add(new Read(
                                        Read.FINAL_READER,
                                        key,
                                        asked.id(),
                                        r,
                                        true,
                                        invoked,
                                        cluster.timeline().nowNanos(),
                                        aheadAtStart,
                                        asked.clock().aheadMillis(),
                                        outcome)))
                .run(reply -> process.get(new GetCommand(key, options), reply));
    }
}
