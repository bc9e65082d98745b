package dev.gramme.sim.clients.rest;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.paging.CursorSigner;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Timeline;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/** Serves the classes of the REST API from a simulated process. */
class SimBeans implements RequestCoordinator, Buckets, VectorClocks {
    static {
        // The first Uni of a process loads what may be loaded only once. Simulations run side by side.
        Uni.createFrom().emitter(reply -> reply.complete(1)).await().indefinitely();
    }

    private final SimCluster cluster;
    private final NodeProcess process;

    SimBeans(SimCluster cluster, NodeProcess process) {
        this.cluster = cluster;
        this.process = process;
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        return Uni.createFrom().emitter(reply -> process.get(command, reply::complete));
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        return Uni.createFrom().emitter(reply -> process.put(command, reply::complete));
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return Uni.createFrom().emitter(reply -> process.renew(renewal, reply::complete));
    }

    @Override
    public Uni<Void> pause(long millis) {
        return Uni.createFrom()
                .emitter(over -> cluster.timeline()
                        .after(
                                millis * Timeline.MILLI,
                                () -> cluster.node(process.node()).run(process, () -> over.complete(null))));
    }

    @Override
    public Now now() {
        return cluster.node(process.node()).now();
    }

    @Override
    public BucketProperties properties(String bucket) {
        return cluster.node(process.node())
                .buckets()
                .getOrDefault(bucket, BucketProperties.defaults(bucket, replicas()));
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        throw new UnsupportedOperationException("it serves one write");
    }

    @Override
    public int partitions() {
        return cluster.partitions();
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        throw new UnsupportedOperationException("writes list nothing");
    }

    @Override
    public Uni<Boolean> awaitIndexes(int timeoutMillis) {
        throw new UnsupportedOperationException("only a development node waits for its indexes");
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        throw new UnsupportedOperationException("writes explain nothing");
    }

    @Override
    public long nanoTime() {
        return cluster.timeline().nowNanos();
    }

    @Override
    public boolean spanSites() {
        return cluster.sites().areApart();
    }

    @Override
    public ClusterView view() {
        return process.view();
    }

    @Override
    public int replicas() {
        return cluster.scenario().replicas();
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        throw new UnsupportedOperationException("writes ask for one bucket");
    }

    @Override
    public Uni<BucketProperties> drop(String bucket) {
        throw new UnsupportedOperationException("writes drop no bucket");
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        throw new UnsupportedOperationException("writes change no bucket");
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        throw new UnsupportedOperationException("writes change no table");
    }

    @Override
    public String encode(Key key, ClientContext context) {
        return cluster.tokens().encode(key, context);
    }

    @Override
    public CursorSigner cursors() {
        return new CursorSigner(Bytes.utf8("a key for cursors"));
    }

    @Override
    public ConflictPolicy policy(Key key) {
        return properties(key.bucket()).policy();
    }

    @Override
    public ClientContext decode(Key key, String encoded) {
        return cluster.tokens().decode(key, encoded);
    }

    @Override
    public void built(String bucket, Index index) {
        throw new UnsupportedOperationException("these buckets have no indexes");
    }
}
