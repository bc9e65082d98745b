package dev.gramme.http.rest.kv;

import dev.gramme.http.RestLimits;
import dev.gramme.http.ScriptedNode;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.codec.ContextToken;
import dev.gramme.protocol.paging.CursorSigner;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.runtime.settings.NodeConfig;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The bucket properties and context tokens for the classes of the REST API, where no control plane runs. */
public final class MiniClusterBuckets implements Buckets, VectorClocks {
    private final SortedMap<String, BucketProperties> buckets = new TreeMap<>();
    private final ContextToken tokens = new ContextToken(Bytes.utf8("a key of 32 bytes for the tests!"));
    private final RingAdmin ring = new ScriptedNode();

    private @Nullable ClusterView view;

    void setView(ClusterView view) {
        this.view = view;
    }

    void set(BucketProperties properties) {
        buckets.put(properties.bucket(), properties);
    }

    @Override
    public Uni<BucketProperties> drop(String bucket) {
        throw new UnsupportedOperationException("only the test changes these buckets");
    }

    @Override
    public Uni<BucketProperties> set(BucketProperties properties, Set<BucketProperty<?>> named) {
        throw new UnsupportedOperationException("only the test changes these buckets");
    }

    RestLimits limits() {
        return new RestLimits(new NodeConfig(setting -> Optional.empty()), ring);
    }

    @Override
    public int replicas() {
        return view().ring().replicas();
    }

    @Override
    public int partitions() {
        return view().ring().partitions();
    }

    @Override
    public ClusterView view() {
        return view == null ? ring.view() : view;
    }

    @Override
    public boolean spanSites() {
        return false;
    }

    @Override
    public BucketProperties properties(String bucket) {
        return buckets.getOrDefault(bucket, BucketProperties.defaults(bucket, replicas()));
    }

    @Override
    public SortedMap<String, BucketProperties> all() {
        return new TreeMap<>(buckets);
    }

    @Override
    public Uni<TableAgreement.Outcome> changeTable(String prefix, TableAgreement.Change change) {
        throw new UnsupportedOperationException("these buckets hold no tables");
    }

    @Override
    public void built(String bucket, Index index) {
        throw new UnsupportedOperationException("these buckets have no indexes");
    }

    @Override
    public synchronized String encode(Key key, ClientContext context) {
        return tokens.encode(key, context);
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
    public synchronized ClientContext decode(Key key, String encoded) {
        return tokens.decode(key, encoded);
    }
}
