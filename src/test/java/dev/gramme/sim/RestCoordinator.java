package dev.gramme.sim;

import dev.gramme.node.admin.Explanation;
import dev.gramme.ring.Key;
import dev.gramme.runtime.Buckets;
import dev.gramme.runtime.CausalContexts;
import dev.gramme.runtime.RequestCoordinator;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Write;
import dev.gramme.version.Bytes;
import dev.gramme.version.CausalContext;
import dev.gramme.version.ConflictPolicy;
import dev.gramme.version.Content;
import dev.gramme.version.ReplacedWrite;
import dev.gramme.version.Version;
import dev.gramme.version.VersionSet;
import dev.gramme.wire.BucketProperties;
import dev.gramme.wire.ClientContext;
import dev.gramme.wire.ContextToken;
import dev.gramme.wire.GetCommand;
import dev.gramme.wire.GetOutcome;
import dev.gramme.wire.Index;
import dev.gramme.wire.ListCommand;
import dev.gramme.wire.ListOutcome;
import dev.gramme.wire.PutCommand;
import dev.gramme.wire.PutOutcome;
import dev.gramme.wire.Renewal;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Serves the REST API in place of a node, for one attempt at a write. */
final class RestCoordinator implements RequestCoordinator, Buckets, CausalContexts {
    static {
        // The first Uni of a process loads what may be loaded only once. Simulations run side by side.
        Uni.createFrom().emitter(reply -> reply.complete(1)).await().indefinitely();
    }

    private static final ContextToken TOKENS = new ContextToken(Bytes.utf8("the key of a simulated cluster"));

    private final SimCluster cluster;
    private final NodeProcess process;
    private final Write write;
    private PutOutcome.@Nullable Written written;

    RestCoordinator(SimCluster cluster, NodeProcess process, Write write) {
        this.cluster = cluster;
        this.process = process;
        this.write = write;
    }

    /** Returns what the last step wrote, or found of an earlier attempt. */
    PutOutcome.@Nullable Written written() {
        return written;
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        return Uni.createFrom().emitter(reply -> process.get(command, reply::complete));
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        write.sees(cluster.history().pastOf(command));
        return Uni.createFrom()
                .emitter(reply -> process.put(command, outcome -> {
                    written = outcome instanceof PutOutcome.Written done ? done : null;
                    reply.complete(outcome);
                }));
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
    public Uni<PutOutcome> renew(Renewal renewal) {
        return Uni.createFrom()
                .emitter(reply -> process.renew(renewal, outcome -> {
                    written = null;
                    if (outcome instanceof PutOutcome.Written done) {
                        written = earlier(renewal.replicaState(), done);
                        PutCommand repeated = new PutCommand(
                                renewal.key(), CausalContext.EMPTY, 0, Content.delete(), renewal.options());
                        cluster.acknowledgements().answered(process.node(), repeated, written);
                    }
                    reply.complete(outcome);
                }));
    }

    /** The renewal stores an earlier attempt of the write at more nodes. */
    private PutOutcome.Written earlier(VersionSet state, PutOutcome.Written stored) {
        cluster.reached(RareCase.REPEATED_REQUEST_RECOGNISED);
        Bytes idempotencyKey = Bytes.utf8(write.name());
        Version there = state.find(idempotencyKey);
        ReplacedWrite replaced = state.replaced().find(idempotencyKey);
        if (there == null && replaced == null) {
            return stored;
        }
        return new PutOutcome.Written(
                there == null ? replaced.dot() : there.dot(),
                there == null ? replaced.time() : there.time(),
                stored.context(),
                stored.coordinator(),
                stored.acks(),
                stored.hints(),
                stored.siblings());
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        throw new UnsupportedOperationException("writes list nothing");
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
    public int replicas() {
        return cluster.scenario().replicas();
    }

    @Override
    public BucketProperties properties(String bucket) {
        ConflictPolicy policy =
                bucket.equals(Bucket.LAST_WRITE_WINS) ? ConflictPolicy.LAST_WRITE_WINS : ConflictPolicy.SIBLINGS;
        return new BucketProperties(bucket, policy, cluster.bucketQuorum(), cluster.bucketQuorum(), 0);
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        throw new UnsupportedOperationException("writes ask for one bucket");
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties) {
        throw new UnsupportedOperationException("writes change no bucket");
    }

    @Override
    public String encode(Key key, ClientContext context) {
        return TOKENS.encode(key, context);
    }

    @Override
    public ClientContext decode(Key key, String encoded) {
        return TOKENS.decode(key, encoded);
    }

    @Override
    public void built(String bucket, Index index) {
        throw new UnsupportedOperationException("these buckets have no indexes");
    }
}
