package dev.gramme.model.bucket;

import dev.gramme.model.version.ConflictPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds {@link BucketProperties}, whose documentation explains each property. Not thread-safe. */
public final class BucketPropertiesBuilder {
    private final String bucket;
    private ConflictPolicy policy = ConflictPolicy.SIBLINGS;
    private int r = BucketProperties.DEFAULT_QUORUM;
    private int w = BucketProperties.DEFAULT_QUORUM;
    private int ttlSeconds;
    private boolean resolvesToLatest;
    private boolean hasRecords;
    private Indexes indexes = Indexes.NONE;
    private @Nullable TableDefinition table;
    private boolean isLocal;
    private boolean needsStrictTag;
    private @Nullable ChangeStream stream;
    private List<EndedStream> endedStreams = List.of();
    private long time;
    private List<Long> times = List.of();
    private List<TaggedValue> tagged = List.of();

    BucketPropertiesBuilder(String bucket) {
        this.bucket = bucket;
    }

    public BucketPropertiesBuilder policy(ConflictPolicy policy) {
        this.policy = policy;
        return this;
    }

    public BucketPropertiesBuilder quorums(int r, int w) {
        return r(r).w(w);
    }

    BucketPropertiesBuilder r(int r) {
        this.r = r;
        return this;
    }

    BucketPropertiesBuilder w(int w) {
        this.w = w;
        return this;
    }

    public BucketPropertiesBuilder ttlSeconds(int ttlSeconds) {
        this.ttlSeconds = ttlSeconds;
        return this;
    }

    public BucketPropertiesBuilder resolvesToLatest(boolean resolvesToLatest) {
        this.resolvesToLatest = resolvesToLatest;
        return this;
    }

    public BucketPropertiesBuilder hasRecords(boolean hasRecords) {
        this.hasRecords = hasRecords;
        return this;
    }

    public BucketPropertiesBuilder indexes(Indexes indexes) {
        this.indexes = indexes;
        return this;
    }

    public BucketPropertiesBuilder table(@Nullable TableDefinition table) {
        this.table = table;
        return this;
    }

    public BucketPropertiesBuilder isLocal(boolean isLocal) {
        this.isLocal = isLocal;
        return this;
    }

    public BucketPropertiesBuilder quorum(BucketQuorum quorum) {
        needsStrictTag = quorum == BucketQuorum.STRICT;
        tagged = taggedWithout(BucketProperty.STRICT_TAG);
        return isLocal(quorum == BucketQuorum.LOCAL);
    }

    public BucketPropertiesBuilder stream(@Nullable ChangeStream stream) {
        this.stream = stream;
        return this;
    }

    public BucketPropertiesBuilder endedStreams(List<EndedStream> endedStreams) {
        this.endedStreams = endedStreams;
        return this;
    }

    public BucketPropertiesBuilder time(long time) {
        this.time = time;
        return this;
    }

    public BucketPropertiesBuilder times(List<Long> times) {
        this.times = times;
        return this;
    }

    public BucketPropertiesBuilder tagged(List<TaggedValue> tagged) {
        this.tagged = tagged;
        return this;
    }

    /** Replaces any value with the same tag. */
    void put(TaggedValue value) {
        tagged = TaggedValue.merge(taggedWithout(value.tag()), List.of(value));
    }

    private List<TaggedValue> taggedWithout(int tag) {
        return tagged.stream().filter(each -> each.tag() != tag).toList();
    }

    public BucketProperties build() {
        if (needsStrictTag) {
            put(new TaggedValue(
                    BucketProperty.STRICT_TAG, assemble().timeOf(BucketProperty.QUORUM), BucketQuorum.STRICT.text()));
        }
        return assemble();
    }

    private BucketProperties assemble() {
        return new BucketProperties(
                bucket,
                policy,
                r,
                w,
                ttlSeconds,
                resolvesToLatest,
                hasRecords,
                indexes,
                table,
                isLocal,
                stream,
                endedStreams,
                time,
                times,
                tagged);
    }
}
