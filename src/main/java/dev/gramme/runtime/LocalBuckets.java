package dev.gramme.runtime;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.beans.QuorumLimit;
import dev.gramme.runtime.beans.RefusedBucketException;
import dev.gramme.runtime.beans.UnsavedChangeException;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.LoopRequest;
import dev.gramme.runtime.loops.TableLoop;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongFunction;

/**
 * Lets the HTTP layer read and change the properties of buckets. They belong to the control plane, and changes are
 * queued for it on the {@link ControlLoop}. Reads do not wait for that loop, but use the properties that it published
 * last. Changes of DynamoDB tables go to the {@link TableLoop}, because nodes must agree on them first.
 */
final class LocalBuckets implements Buckets {
    private final ServerSettings settings;
    private final ControlLoop control;
    private final TableLoop tables;
    private final NodeEnvironment environment;

    LocalBuckets(ServerSettings settings, ControlLoop control, TableLoop tables, NodeEnvironment environment) {
        this.settings = settings;
        this.control = control;
        this.tables = tables;
        this.environment = environment;
    }

    @Override
    public int partitions() {
        return settings.partitions();
    }

    @Override
    public QuorumLimit quorumLimit() {
        return new QuorumLimit(replicas(), settings.capsQuorums());
    }

    @Override
    public int replicas() {
        return view().ring().replicas();
    }

    @Override
    public BucketProperties properties(String bucket) {
        BucketProperties known = all().get(bucket);
        return known == null ? BucketProperties.defaults(bucket, replicas()) : known;
    }

    @Override
    public ClusterView view() {
        return environment.view();
    }

    @Override
    public boolean hasVersionRisenWithin(Duration time) {
        return environment.hasVersionRisenWithin(time);
    }

    @Override
    public boolean spanSites() {
        return environment.view().sites().areApart();
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return environment.buckets();
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        return change(request -> new ControlEvent.SetBucket(request, properties, named));
    }

    @Override
    public Uni<BucketProperties> drop(String bucket) {
        if (settings.collectAfterMillis() == 0) {
            return Uni.createFrom()
                    .failure(new IllegalArgumentException("a drop ends with a purge, which --collect-after 0 rules out."
                            + " Change that setting, or delete the keys with gramme delete " + bucket + " --all"));
        }
        return change(request -> new ControlEvent.DropBucket(request, bucket));
    }

    private Uni<BucketProperties> change(LongFunction<ControlEvent> event) {
        if (control.view().topology().settled().version() == 0) {
            throw new NotReadyException("the node has no ring yet");
        }
        Uni<ControlEffect.BucketSet> asked = LoopRequest.ask(done -> control.changeBuckets(event, done));
        return asked.map(answer -> switch (answer.result()) {
            case ACCEPTED -> answer.properties();
            case INVALID -> throw new IllegalArgumentException(answer.error());
            case NOT_READY -> throw new NotReadyException(answer.error());
            case BEING_DROPPED -> throw new RefusedBucketException(Failure.BUCKET_DROPPED, answer.error());
            case DISK_FULL -> throw new RefusedBucketException(Failure.STORAGE_FULL, answer.error());
            case UNSAVED -> throw new UnsavedChangeException(answer.error());
        });
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        return tables.change(prefix, change);
    }

    @Override
    public void built(String bucket, Index index) {
        control.execute(new ControlEvent.IndexBuilt(bucket, index));
    }

    @Override
    public Now now() {
        return environment.now();
    }
}
