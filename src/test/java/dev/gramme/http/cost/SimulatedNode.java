package dev.gramme.http.cost;

import dev.gramme.http.ScriptedNode;
import dev.gramme.http.access.FixedKeys;
import dev.gramme.http.rest.kv.MiniClusterBuckets;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.changes.ChangeStreams;
import dev.gramme.protocol.changes.ChangesOutcome;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.message.Shard;
import dev.gramme.runtime.ServingNode;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.tables.TablesOfProcess;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The beans of the first node of a simulated cluster. The simulator runs on the only event loop of the front ends, and
 * its time passes while a call waits for its answer.
 */
final class SimulatedNode implements ServingNode, RequestCoordinator, Buckets, Changes {
    private final SimCluster cluster;
    private final SimNode node;
    private final Context eventLoop;

    private final ScriptedNode standIn = new ScriptedNode() {
        @Override
        public synchronized ClusterView view() {
            return SimulatedNode.this.view();
        }
    };

    private int unanswered;
    private int tableChanges;

    SimulatedNode(SimCluster cluster, Context eventLoop) {
        this.cluster = cluster;
        this.node = cluster.nodes().getFirst();
        this.eventLoop = eventLoop;
    }

    void pass(long millis) {
        ask(done -> cluster.timeline().after(millis * Timeline.MILLI, () -> done.accept(millis)))
                .await()
                .atMost(Duration.ofMinutes(2));
    }

    private <T> Uni<T> ask(Consumer<Consumer<T>> request) {
        return Uni.createFrom().emitter(reply -> {
            Context caller = Objects.requireNonNullElse(Vertx.currentContext(), eventLoop);
            eventLoop.runOnContext(begin -> {
                unanswered++;
                request.accept(outcome -> {
                    unanswered--;
                    caller.runOnContext(answer -> reply.complete(outcome));
                });
                eventLoop.runOnContext(run -> runUntilAnswered(reply::fail));
            });
        });
    }

    private void runUntilAnswered(Consumer<Throwable> onFailure) {
        try {
            while (unanswered > 0) {
                cluster.timeline().runUntil(cluster.timeline().nowNanos() + Timeline.MILLI / 10);
            }
        } catch (RuntimeException | AssertionError failure) {
            onFailure.accept(failure);
        }
    }

    @Override
    public RequestCoordinator coordinator() {
        return this;
    }

    @Override
    public long nanoTime() {
        return cluster.timeline().nowNanos();
    }

    @Override
    public RingAdmin ring() {
        return standIn;
    }

    @Override
    public Buckets buckets() {
        return this;
    }

    @Override
    public AccessKeys accessKeys() {
        return new FixedKeys(() -> AccessKeyTable.OPEN);
    }

    @Override
    public VectorClocks contexts() {
        return new MiniClusterBuckets();
    }

    @Override
    public TransactionCoordinator transactions() {
        return transaction -> ask(done -> node.process().transactions().run(transaction, catalogue(), done));
    }

    @Override
    public Changes changes() {
        return this;
    }

    @Override
    public Now now() {
        return node.now();
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        return ask(done -> node.process().get(command, done));
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        return ask(done -> node.process().put(command, done));
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        return Uni.join().all(commands.stream().map(this::put).toList()).andFailFast();
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return ask(done -> node.process().renew(renewal, done));
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        return ask(done -> node.process().list(command, done));
    }

    @Override
    public Uni<Boolean> awaitIndexes(int timeoutMillis) {
        throw new UnsupportedOperationException("only a development node waits for its indexes");
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        return ask(done -> node.process().explain(key, done));
    }

    @Override
    public ClusterView view() {
        return node.process().view();
    }

    @Override
    public int replicas() {
        return view().ring().replicas();
    }

    @Override
    public int partitions() {
        return cluster.partitions();
    }

    @Override
    public boolean spanSites() {
        return false;
    }

    @Override
    public BucketProperties properties(String bucket) {
        return all().getOrDefault(bucket, BucketProperties.defaults(bucket, replicas()));
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return node.buckets();
    }

    @Override
    public Uni<BucketProperties> drop(String bucket) {
        throw new UnsupportedOperationException("no measured request drops a bucket");
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        return ask(done -> node.process()
                .changeBuckets(
                        request -> new ControlEvent.SetBucket(request, properties, named),
                        set -> done.accept(set.properties())));
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        TablesOfProcess tables = new TablesOfProcess(cluster, node.process());
        return ask(done -> new TableAgreement(
                        tables, new InternalClient(tables), prefix, "change " + ++tableChanges, change, done)
                .begin());
    }

    @Override
    public void built(String bucket, Index index) {
        node.process().post(new ControlEvent.IndexBuilt(bucket, index));
    }

    @Override
    public Uni<ChangesOutcome> read(ChangeStreams.Query query) {
        return ask(done -> node.process().streams().read(query, done));
    }

    @Override
    public Uni<ChangesOutcome> start(Shard shard, Reservation memory) {
        return ask(done -> node.process().streams().start(shard, memory, done));
    }

    @Override
    public Uni<ChangesOutcome> end(Shard shard) {
        return ask(done -> node.process().streams().end(shard, done));
    }
}
