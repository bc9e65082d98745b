package dev.gramme.http.rest;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;

/** Buckets with the default properties, for parsers that ask for nothing else. */
public record FixedBuckets(int replicas, int partitions, Now.Trust trust) implements Buckets {
    public FixedBuckets(int replicas, int partitions) {
        this(replicas, partitions, Now.Trust.CONFIRMED);
    }

    @Override
    public Now now() {
        Now system = Buckets.super.now();
        return new Now(system.nanos(), system.wallMillis(), system.latestMillis(), trust);
    }

    @Override
    public ClusterView view() {
        throw new UnsupportedOperationException("these buckets belong to no cluster");
    }

    @Override
    public boolean spanSites() {
        return false;
    }

    @Override
    public BucketProperties properties(String bucket) {
        return BucketProperties.defaults(bucket, replicas);
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return Collections.emptySortedMap();
    }

    @Override
    public Uni<BucketProperties> drop(String bucket) {
        return Uni.createFrom().failure(new IllegalArgumentException("these buckets do not change"));
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        return Uni.createFrom().failure(new IllegalArgumentException("these buckets do not change"));
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        throw new UnsupportedOperationException("these buckets hold no tables");
    }

    @Override
    public void built(String bucket, Index index) {
        throw new UnsupportedOperationException("these buckets have no indexes");
    }
}
