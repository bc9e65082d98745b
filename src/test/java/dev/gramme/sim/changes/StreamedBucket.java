package dev.gramme.sim.changes;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Stub;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.message.Shard;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.engine.Randomness;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.faults.Fault;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.scenario.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A bucket with a stream, its writers, and a reader for each shard. Few keys are hot, and most are written once. */
public final class StreamedBucket {
    private static final int HOT_KEYS = 4;
    private static final int COLD_KEYS = 200;

    private final SimCluster cluster;
    private final ConflictPolicy policy;
    private final ChangeStream stream;
    private final String name;
    private final Randomness random;
    private final StreamsShowEveryChange checker;
    private final List<ShardReader> readers = new ArrayList<>();

    private boolean finished;
    private int writes;

    private StreamedBucket(SimCluster cluster, ConflictPolicy policy, boolean isHistory) {
        this.cluster = cluster;
        this.policy = policy;
        this.name = Bucket.streamed(policy);
        this.random = cluster.random().fork(name);
        this.stream = new ChangeStream(isHistory, 1 + random.below(2), 0);
        this.checker = new StreamsShowEveryChange(cluster, policy, stream);
    }

    /** Returns the buckets of a simulation, and asks a node to begin their streams. */
    public static List<StreamedBucket> setUp(SimCluster cluster) {
        Randomness dice = cluster.random().fork("streams");
        ConflictPolicy policy = dice.pick(List.of(ConflictPolicy.values()));
        List<StreamedBucket> buckets = new ArrayList<>();
        if (cluster.workload().equals(Workload.CHANGED_KEYS)) {
            buckets.add(new StreamedBucket(cluster, ConflictPolicy.SIBLINGS, false));
            if (policy != ConflictPolicy.SIBLINGS) {
                buckets.add(new StreamedBucket(cluster, policy, false));
            }
        } else if (cluster.workload().equals(Workload.HISTORY)) {
            buckets.add(new StreamedBucket(cluster, ConflictPolicy.STRONG, true));
        } else if (cluster.scenario().has(Feature.STREAMS)) {
            boolean isHistory = dice.chance(0.5);
            buckets.add(new StreamedBucket(cluster, isHistory ? ConflictPolicy.STRONG : policy, isHistory));
        }
        buckets.forEach(StreamedBucket::setProperties);
        return buckets;
    }

    private void setProperties() {
        int quorum = policy == ConflictPolicy.STRONG
                ? cluster.scenario().replicas() / 2 + 1
                : cluster.quorums().ofBuckets();
        BucketProperties properties =
                BucketProperties.builder(name).policy(policy).quorums(quorum, quorum).hasRecords(true).stream(stream)
                        .build();
        cluster.serving().getFirst().post(new ControlEvent.SetBucket(1, properties));
    }

    /** Waits until all members know of the stream, as the REST API does. */
    public void begin() {
        List<BucketProperties> known = cluster.rings().settled().memberIds().stream()
                .map(member -> cluster.node(member).buckets().get(name))
                .toList();
        if (known.stream().anyMatch(Objects::isNull)) {
            cluster.timeline().after(Timeline.SECOND / 4, () -> {
                if (!finished) {
                    begin();
                }
            });
            return;
        }
        for (int number = 0; number < stream.shards(); number++) {
            long id = Objects.requireNonNull(known.getFirst().stream()).id();
            Shard shard = new Shard(name, id, number);
            checker.follows(shard);
            readers.add(new ShardReader(cluster, shard, checker));
            readers.getLast().resume();
        }
        if (cluster.scenario().has(Fault.LOSE_STREAM_HEAD)) {
            readers.forEach(reader -> new LostHead(cluster, reader, checker, random).begin());
        }
        if (cluster.scenario().has(Fault.END_STREAM)) {
            cluster.timeline().after(random.between(2_000, 8_000) * Timeline.MILLI, this::endStream);
        }
        write();
    }

    /** Asks again and again, because a node may crash before it has told the others. */
    private void endStream() {
        if (finished) {
            return;
        }
        checker.streamEnds(stream.shards());
        if (!cluster.serving().isEmpty()) {
            BucketProperties off =
                    BucketProperties.defaults(name, cluster.scenario().replicas());
            NodeProcess process = random.pick(cluster.serving());
            if (cluster.node(process.node()).buckets().containsKey(name)) {
                process.post(new ControlEvent.SetBucket(1, off, Set.of(BucketProperty.CHANGES)));
            }
        }
        cluster.timeline().after(2 * Timeline.SECOND, this::endStream);
    }

    /** The readers rest too, so that the cluster falls idle. */
    public void finish() {
        finished = true;
        readers.forEach(ShardReader::pause);
    }

    /** Lets the readers catch up with the healed cluster, and returns what is wrong. */
    public List<String> check() {
        readers.forEach(ShardReader::resume);
        List<String> findings = checker.await();
        readers.forEach(ShardReader::pause);
        return findings;
    }

    private void write() {
        boolean isOwnWorkload = cluster.workload() == Workload.CHANGED_KEYS || cluster.workload() == Workload.HISTORY;
        cluster.timeline().after(random.exponential(Timeline.SECOND / (isOwnWorkload ? 12 : 4)), () -> {
            if (!finished && !cluster.serving().isEmpty()) {
                Key key = cluster.key(name, "k", random.below(random.chance(0.5) ? COLD_KEYS : HOT_KEYS));
                NodeProcess process = random.pick(cluster.serving());
                readAndWrite(process, key);
                if (random.chance(0.3)) {
                    // While the notices of the first write are on their way.
                    long pause = random.between(1, 60) * Timeline.MILLI;
                    cluster.timeline().after(pause, () -> readAndWrite(process, key));
                }
            }
            if (!finished) {
                write();
            }
        });
    }

    private void readAndWrite(NodeProcess process, Key key) {
        boolean isStrict = policy == ConflictPolicy.STRONG || random.chance(0.4);
        int w = isStrict ? cluster.scenario().replicas() / 2 + 1 : 1;
        RequestOptions options = RequestOptions.DEFAULT
                .withQuorum(isStrict ? Quorum.STRICT : Quorum.SLOPPY)
                .withW(w)
                .withTimeoutMillis(1_000)
                .withTtlSeconds(random.chance(0.1) ? 1 + random.below(6) : TimeToLive.BUCKET_DEFAULT);
        Bytes json = Bytes.utf8("{\"n\":" + ++writes + "}" + " ".repeat(Stub.MIN_BYTES));
        Action action = random.chance(0.25)
                ? new Action.Put(Content.delete())
                : policy == ConflictPolicy.MERGE
                        ? Change.put(json).asPatch(Bytes.EMPTY)
                        : new Action.Put(Content.value(json, "application/json"));
        Action named = Actions.withIdempotencyKey(action, Bytes.utf8(name + writes));
        PutCommand blind = new PutCommand(key, CausalContext.EMPTY, 0, named, options);
        if (policy == ConflictPolicy.STRONG) {
            put(process, blind.withMode(Preconditions.NONE));
        } else if (random.chance(0.4) && !Actions.isDelete(blind)) {
            put(process, blind);
        } else {
            process.get(new GetCommand(key, RequestOptions.DEFAULT), outcome -> {
                if (outcome instanceof GetOutcome.Read read) {
                    PutCommand put = new PutCommand(
                            key, read.versions().context(), read.versions().latestTime(), named, options);
                    put(process, policy == ConflictPolicy.MERGE ? put.withFound(read) : put);
                }
            });
        }
    }

    private void put(NodeProcess process, PutCommand command) {
        checker.sent(command.key());
        long sentNanos = cluster.timeline().nowNanos();
        process.put(command, outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                checker.acknowledged(command, written.dot(), sentNanos);
            }
        });
    }
}
