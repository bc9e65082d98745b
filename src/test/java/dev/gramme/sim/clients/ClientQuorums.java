package dev.gramme.sim.clients;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.scenario.Feature;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Interprets the R and W of simulated clients. Normally they are plain numbers. If N changes, clients and the history
 * count as if it were 3, and requests ask for the equivalent: 1 stays 1, 2 is the default, and R = 3 is all owners.
 */
public record ClientQuorums(SimCluster cluster) {
    private boolean areNumbers() {
        return !cluster.scenario().changesReplicas();
    }

    /** Returns the R and W with which buckets are set up. */
    public int ofBuckets() {
        return areNumbers() ? cluster.bucketQuorum() : BucketProperties.DEFAULT_QUORUM;
    }

    /** Returns the same for a bucket whose quorums an operator may have chosen. */
    public BucketQuorums.Choice of(String bucket) {
        return Objects.requireNonNullElseGet(
                cluster.bucketQuorums().of(bucket), () -> new BucketQuorums.Choice(ofBuckets(), ofBuckets()));
    }

    /** Returns the quorum type with which a bucket is set up. */
    public BucketQuorum typeFor(ConflictPolicy policy) {
        return policy == ConflictPolicy.LAST_WRITE_WINS && mayBeStrict() ? BucketQuorum.STRICT : BucketQuorum.SLOPPY;
    }

    boolean mayBeStrict() {
        return cluster.scenario().has(Feature.STRICT_BUCKETS);
    }

    /** Gives a request that has chosen no stricter quorum that of its bucket, as the asked node knows it. */
    RequestOptions inBucket(Key key, NodeId asked, RequestOptions options) {
        return !options.strict() && cluster.node(asked).buckets().get(key.bucket()) instanceof BucketProperties bucket
                ? options.withQuorum(Quorum.defaultIn(bucket, options.r() + options.w() > 0))
                : options;
    }

    public PutCommand sent(PutCommand put) {
        RequestOptions options = sent(put.key(), put.options());
        return options.equals(put.options()) ? put : put.withOptions(options);
    }

    public GetCommand sent(GetCommand get) {
        return get.withOptions(sent(get.key(), get.options()));
    }

    public Renewal sent(Renewal renewal) {
        RequestOptions options = cluster.bucketQuorums().sent(renewal.key().bucket(), renewal.options());
        return new Renewal(renewal.key(), renewal.replicaState(), renewal.fence(), options);
    }

    private RequestOptions sent(Key key, RequestOptions asked) {
        return areNumbers() ? cluster.bucketQuorums().sent(key.bucket(), asked) : sent(asked);
    }

    public ListCommand sent(ListCommand list) {
        if (list instanceof ListCommand.Survey survey) {
            return new ListCommand.Survey((ListCommand.Page) sent(survey.first()), survey.end());
        }
        return !areNumbers() && list instanceof ListCommand.Keys keys
                ? new ListCommand.Keys(
                        keys.partition(),
                        keys.range(),
                        keys.limit(),
                        keys.values(),
                        sent(keys.options()),
                        keys.memory())
                : list;
    }

    private static RequestOptions sent(RequestOptions asked) {
        int r = switch (asked.r()) {
            case 2 -> 0;
            case 3 -> RequestOptions.ALL_OWNERS;
            default -> asked.r();
        };
        return asked.withR(r).withW(asked.w() == 1 || asked.w() == RequestOptions.MAJORITY ? asked.w() : 0);
    }

    /** Returns the W of a write for the history. A sloppy write at N = 1 may stay a single hint when N rises. */
    public int ofWrite(NodeId asked, RequestOptions options) {
        int majority = areNumbers() ? Ring.majorityOf(cluster.scenario().replicas()) : 2;
        int w = cluster.sites()
                .quorumOf(asked, options, options.w() == RequestOptions.MAJORITY ? majority : options.w());
        return areNumbers() ? w : Math.min(w, options.strict() || mayLoseDisk() ? 2 : 1);
    }

    /** Returns how many nodes an R or W of the history stands for in this ring. */
    public int nodes(int quorum, boolean strict, Ring ring) {
        if (areNumbers() || quorum == 1) {
            return quorum;
        }
        int owners = ring.owners(0).size();
        return quorum > 2 ? owners : strict ? owners / 2 + 1 : Math.min(2, owners);
    }

    /** Returns how many nodes must have a write that is acknowledged now, whichever ring its coordinator used. */
    public int leastCopies(NodeId asked, RequestOptions options) {
        int w = ofWrite(asked, options);
        return areNumbers()
                ? w
                : ringsInUse()
                        .mapToInt(ring -> nodes(w, options.strict(), ring))
                        .min()
                        .orElseThrow();
    }

    /** Returns false while N is changing from or to 1, or is 1 between such changes. */
    public boolean mayLoseDisk() {
        return areNumbers() || ringsInUse().allMatch(ring -> ring.replicas() > 1);
    }

    private Stream<Ring> ringsInUse() {
        Stream<Ring> ofNodes = cluster.nodes().stream()
                .map(node -> node.topologyFile().content())
                .filter(saved -> saved != null && saved.table().settled().version() > 0)
                .map(PersistedTopology::table)
                .flatMap(table -> Stream.of(
                        table.settled(),
                        table.proposal() == null ? null : table.proposal().target()));
        return Stream.concat(Stream.of(cluster.rings().settled()), ofNodes).filter(Objects::nonNull);
    }
}
