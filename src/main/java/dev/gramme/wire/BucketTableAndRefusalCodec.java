package dev.gramme.wire;

import dev.gramme.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;

/** Encodes bucket tables and refusals. */
final class BucketTableAndRefusalCodec {
    /** An empty name, policy, r, w and time. */
    private static final int MIN_BUCKET_BYTES = 12;

    private static final ConflictPolicy[] POLICIES = ConflictPolicy.values();

    private BucketTableAndRefusalCodec() {}

    /** Whether a bucket has the property {@code resolve}, which came with format 8. */
    static boolean hasResolve(Message.BucketTable m) {
        return m.buckets().stream().anyMatch(BucketProperties::resolvesToLatest);
    }

    /** Whether the values of a bucket expire, which format 1 can't express. */
    static boolean hasTimeToLive(Message.BucketTable m) {
        return m.buckets().stream().anyMatch(bucket -> bucket.ttlSeconds() != 0);
    }

    static void writeBuckets(ByteWriter out, int format, Message.BucketTable m) {
        out.count(m.buckets().size());
        for (BucketProperties bucket : m.buckets()) {
            out.text(bucket.bucket()).u8(bucket.policy().ordinal());
            out.count(bucket.r()).count(bucket.w());
            if (format > 1) {
                out.count(bucket.ttlSeconds());
            }
            if (format >= MessageCodec.FORMAT_OF_RESOLVING) {
                out.flag(bucket.resolvesToLatest());
            }
            out.int64(bucket.time());
        }
    }

    static Message.BucketTable readBuckets(ByteReader in, int format) {
        int size = in.items("buckets", MIN_BUCKET_BYTES);
        List<BucketProperties> buckets = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            buckets.add(new BucketProperties(
                    in.text("bucket"),
                    FieldCodec.readConstant(in, "conflict policy", POLICIES),
                    in.count("r", Integer.MAX_VALUE),
                    in.count("w", Integer.MAX_VALUE),
                    format > 1 ? in.count("seconds to live", Integer.MAX_VALUE) : 0,
                    format >= MessageCodec.FORMAT_OF_RESOLVING && in.flag("resolve"),
                    in.int64("time")));
        }
        return new Message.BucketTable(List.copyOf(buckets));
    }

    static void writeRefusal(ByteWriter out, Message.Refusal m) {
        FieldCodec.writeNode(out, m.from()).int64(m.runId()).flag(m.fatal()).text(m.reason());
    }

    static Message.Refusal readRefusal(ByteReader in) {
        return new Message.Refusal(FieldCodec.readNode(in), in.int64("a run id"), in.flag("fatal"), in.text("reason"));
    }
}
