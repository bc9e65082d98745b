package dev.gramme.protocol.codec;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the requests and replies of listings: pages of a bucket's keys, pages of bucket names, and a node's <i>last
 * dots</i> (the ids of its latest writes). Each {@code write} method has a {@code read} method that must mirror it.
 *
 * <p>A listing can include records. Names then have two parts, and a page has the digest and possibly the state of each
 * record. In the pages of a strong bucket, other keys have them too.
 */
public final class ListCodec {
    /** An empty name, and a flag. */
    private static final int MIN_KEY_BYTES = 2;
    /** An empty name, and two numbers. */
    private static final int MIN_BUCKET_BYTES = 3;

    private static final int SMALL_BYTES = 64;

    private ListCodec() {}

    public static int sizeHint(ListReply reply) {
        return switch (reply) {
            case ListReply.Keys m -> {
                int size = SMALL_BYTES;
                for (KeyPage.ListedKey key : m.page().keys()) {
                    VersionSet state = key.state();
                    size += MIN_KEY_BYTES
                            + 1
                            + Long.BYTES
                            + key.name().sizeBytes()
                            + (state == null ? 0 : StateCodec.sizeHint(state));
                }
                yield size;
            }
            case ListReply.Sorted m ->
                SMALL_BYTES
                        + m.positions().stream()
                                .mapToInt(name -> MIN_KEY_BYTES + name.size())
                                .sum();
            case ListReply.Buckets m ->
                SMALL_BYTES + SMALL_BYTES * m.page().buckets().size();
            case ListReply.Survey m ->
                SMALL_BYTES
                        + m.pages().values().stream()
                                .mapToInt(ListCodec::sizeHint)
                                .sum();
            case ListReply.Dots m -> SMALL_BYTES;
            case ListReply.Hinted m ->
                SMALL_BYTES
                        + m.hints().stream()
                                .mapToInt(hint ->
                                        SMALL_BYTES + hint.key().sizeBytes() + StateCodec.sizeHint(hint.state()))
                                .sum();
        };
    }

    static void writeKeys(ByteWriter out, ListRequest.Keys m) {
        writeKeysFields(out.flag(m.range().hasRecords()), m);
    }

    /** Leaves out whether the range has records. */
    public static void writeKeysFields(ByteWriter out, ListRequest.Keys m) {
        writeRange(out.varint(m.id()).count(m.partition()).varint(m.ring()), m.range())
                .count(m.maxKeys());
        if (m.range().hasRecords()) {
            out.flag(m.withStates());
        }
    }

    static ListRequest.Keys readKeys(ByteReader in) {
        return readKeysFields(in, in.flag("records"));
    }

    public static ListRequest.Keys readKeysFields(ByteReader in, boolean hasRecords) {
        return new ListRequest.Keys(
                FieldCodec.readId(in),
                FieldCodec.readPartition(in),
                in.varint("a ring's version"),
                readRange(in, hasRecords),
                in.count("keys", Integer.MAX_VALUE),
                hasRecords && in.flag("states"));
    }

    static void writeSteady(ByteWriter out, ListRequest.Steady m) {
        writeKeys(out, m.keys());
    }

    static ListRequest.Steady readSteady(ByteReader in) {
        return new ListRequest.Steady(readKeys(in));
    }

    static void writeForward(ByteWriter out, Message.CoordinatePage m) {
        out.varint(m.id()).count(m.partition()).flag(m.range().hasRecords());
        // A page has at least one key. With one subtracted, no bytes can ask for an empty one.
        writeRange(out, m.range()).count(m.maxKeys() - 1);
    }

    static Message.CoordinatePage readForward(ByteReader in) {
        return new Message.CoordinatePage(
                FieldCodec.readId(in),
                FieldCodec.readPartition(in),
                readRange(in, in.flag("records")),
                1 + in.count("further keys", Integer.MAX_VALUE - 1));
    }

    /** Writes a range, except for {@link KeyRange#hasRecords}, which the reader must know by other means. */
    public static ByteWriter writeRange(ByteWriter out, KeyRange range) {
        writeName(out.text(range.bucket()).bytes(range.prefix()), range.from(), range.hasRecords());
        return range.hasRecords() ? writeNameOrNone(out, range.to()).flag(range.backwards()) : out;
    }

    public static KeyRange readRange(ByteReader in, boolean hasRecords) {
        String bucket = in.text("bucket");
        Bytes prefix = in.bytes("prefix");
        FullName from = readName(in, hasRecords);
        FullName to = hasRecords ? readNameOrNone(in) : null;
        boolean backwards = hasRecords && in.flag("backwards");
        try {
            return new KeyRange(bucket, prefix, from, to, hasRecords, backwards);
        } catch (IllegalArgumentException e) {
            throw in.malformed(String.valueOf(e.getMessage()));
        }
    }

    static void writeBuckets(ByteWriter out, ListRequest.Buckets m) {
        out.varint(m.id()).count(m.partition()).text(m.after());
    }

    static ListRequest.Buckets readBuckets(ByteReader in) {
        return new ListRequest.Buckets(FieldCodec.readId(in), FieldCodec.readPartition(in), in.text("bucket"));
    }

    static void writeKeysReply(ByteWriter out, ListReply.Keys m) {
        boolean allHaveDigests = m.page().hasDigestsOfPlainKeys();
        writeKeyPage(out.flag(allHaveDigests), allHaveDigests, m);
    }

    static ListReply.Keys readKeysReply(ByteReader in) {
        boolean allHaveDigests = in.flag("digests");
        ListReply.Keys reply = readKeyPage(in, allHaveDigests);
        if (allHaveDigests && !reply.page().hasDigestsOfPlainKeys()) {
            throw in.malformed("a page without the digests that it announces");
        }
        return reply;
    }

    /** @param allHaveDigests whether plain keys have a digest and a state too, and not only records */
    public static void writeKeyPage(ByteWriter out, boolean allHaveDigests, ListReply.Keys m) {
        out.varint(m.id()).u8(m.status().ordinal()).count(m.page().keys().size());
        for (KeyPage.ListedKey key : m.page().keys()) {
            writeName(out, key.name(), /* withSort= */ true).flag(key.certain());
            if (key.name().isRecord() || allHaveDigests) {
                out.int64(key.digest()).optional(key.state(), state -> StateCodec.write(out, state));
            }
        }
        writeNameOrNone(out, m.page().last()).fence(m.fence());
    }

    public static ListReply.Keys readKeyPage(ByteReader in, boolean allHaveDigests) {
        long id = FieldCodec.readId(in);
        ReplicaStatus status = FieldCodec.readStatus(in);
        int size = in.items("keys", MIN_KEY_BYTES);
        List<KeyPage.ListedKey> keys = new ArrayList<>(size);
        boolean backwards = false;
        for (int i = 0; i < size; i++) {
            FullName name = readName(in, /* withSort= */ true);
            if (i > 0) {
                int order = name.compareTo(keys.getLast().name());
                // A page of records may be in descending order. Its first two keys tell, and the others must follow.
                backwards = i == 1 ? order < 0 : backwards;
                if (backwards ? order >= 0 : order <= 0) {
                    throw in.malformed("keys out of order: " + name + " after "
                            + keys.getLast().name());
                }
            }
            boolean certain = in.flag("certain");
            boolean hasDigest = name.isRecord() || allHaveDigests;
            long digest = hasDigest ? in.int64("digest") : 0;
            VersionSet state = hasDigest && in.flag("state") ? StateCodec.read(in) : null;
            keys.add(new KeyPage.ListedKey(name, certain, digest, state));
        }
        KeyPage page = new KeyPage(keys, readNameOrNone(in));
        return new ListReply.Keys(id, status, page, in.fence("a fence"));
    }

    static void writeBucketPage(ByteWriter out, ListReply.Buckets m) {
        out.varint(m.id()).u8(m.status().ordinal()).count(m.page().buckets().size());
        m.page()
                .buckets()
                .forEach(size -> out.text(size.bucket()).varint(size.keys()).varint(size.bytes()));
        out.flag(m.page().complete());
    }

    static ListReply.Buckets readBucketPage(ByteReader in) {
        long id = FieldCodec.readId(in);
        ReplicaStatus status = FieldCodec.readStatus(in);
        int size = in.items("buckets", MIN_BUCKET_BYTES);
        List<BucketPage.BucketSize> buckets = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            buckets.add(new BucketPage.BucketSize(
                    in.text("bucket"), in.varint("number of keys"), in.varint("number of bytes")));
        }
        return new ListReply.Buckets(id, status, new BucketPage(buckets, in.flag("complete")));
    }

    static void writeSurvey(ByteWriter out, ListRequest.Survey m) {
        switch (m.first()) {
            case ListRequest.Keys keys -> writeKeys(out.flag(true), keys);
            case ListRequest.Buckets buckets -> writeBuckets(out.flag(false), buckets);
        }
        out.list(m.partitions(), out::count);
    }

    static ListRequest.Survey readSurvey(ByteReader in) {
        return new ListRequest.Survey(
                in.flag("keys") ? readKeys(in) : readBuckets(in),
                in.list("partitions", /* leastBytesEach= */ 1, () -> FieldCodec.readPartition(in)));
    }

    static void writeSurveyed(ByteWriter out, ListReply.Survey m) {
        out.varint(m.id())
                .u8(m.status().ordinal())
                .count(m.first())
                .count(m.pages().size());
        m.pages().forEach((partition, page) -> {
            out.count(partition);
            switch (page) {
                case ListReply.Keys keys -> writeKeyPage(out.flag(true), /* allHaveDigests= */ false, keys);
                case ListReply.Buckets buckets -> writeBucketPage(out.flag(false), buckets);
            }
        });
    }

    static ListReply.Survey readSurveyed(ByteReader in) {
        long id = FieldCodec.readId(in);
        ReplicaStatus status = FieldCodec.readStatus(in);
        int first = FieldCodec.readPartition(in);
        SortedMap<Integer, ListReply.Page> pages = new TreeMap<>();
        for (int left = in.items("pages", /* leastBytesEach= */ 1); left > 0; left--) {
            pages.put(
                    FieldCodec.readPartition(in),
                    in.flag("keys") ? readKeyPage(in, /* allHaveDigests= */ false) : readBucketPage(in));
        }
        return new ListReply.Survey(id, status, first, pages);
    }

    static void writeSorted(ByteWriter out, ListRequest.Sorted m) {
        writeRange(out.varint(m.id()).count(m.partition()).varint(m.ring()), m.range());
        out.count(m.maxKeys()).text(m.attribute()).flag(m.isMerged());
    }

    static ListRequest.Sorted readSorted(ByteReader in) {
        ListRequest.Sorted request = new ListRequest.Sorted(
                FieldCodec.readId(in),
                FieldCodec.readPartition(in),
                in.varint("a ring's version"),
                readRange(in, /* hasRecords= */ true),
                in.count("keys", Integer.MAX_VALUE),
                in.text("an attribute"),
                in.flag("merged"));
        if (!request.range().isOfOneKey()) {
            throw in.malformed("a sorted listing of several keys");
        }
        return request;
    }

    static void writePositions(ByteWriter out, ListReply.Sorted m) {
        out.varint(m.id())
                .u8(m.status().ordinal())
                .list(m.positions(), out::bytes)
                .flag(m.hasMore())
                .int64(m.digest());
    }

    static ListReply.Sorted readPositions(ByteReader in) {
        return new ListReply.Sorted(
                FieldCodec.readId(in),
                FieldCodec.readStatus(in),
                in.list("positions", /* leastBytesEach= */ 1, () -> readPosition(in)),
                in.flag("more"),
                in.int64("digest"));
    }

    /** Reads an item's position in the order of an attribute. Splitting it only checks that it is well formed. */
    private static Bytes readPosition(ByteReader in) {
        try {
            return FullName.split(in.bytes("a position").array(), 0).joined();
        } catch (IllegalArgumentException e) {
            throw in.malformed(String.valueOf(e.getMessage()));
        }
    }

    static void writeHinted(ByteWriter out, ListRequest.Hinted m) {
        writeRange(out.varint(m.id()).count(m.partition()).flag(m.range().hasRecords()), m.range());
        FieldCodec.writeKeyOrNone(out, m.after());
    }

    static ListRequest.Hinted readHinted(ByteReader in) {
        return new ListRequest.Hinted(
                FieldCodec.readId(in),
                FieldCodec.readPartition(in),
                readRange(in, in.flag("records")),
                FieldCodec.readKeyOrNone(in));
    }

    static void writeHints(ByteWriter out, ListReply.Hinted m) {
        TransferCodec.writeEntries(out.varint(m.id()).u8(m.status().ordinal()), m.hints());
        FieldCodec.writeKeyOrNone(out, m.last()).fence(m.fence());
    }

    static ListReply.Hinted readHints(ByteReader in) {
        return new ListReply.Hinted(
                FieldCodec.readId(in),
                FieldCodec.readStatus(in),
                TransferCodec.readEntries(in),
                FieldCodec.readKeyOrNone(in),
                in.fence("a fence"));
    }

    static void writeDots(ByteWriter out, ListRequest.Dots m) {
        out.varint(m.id()).count(m.partition());
    }

    static ListRequest.Dots readDots(ByteReader in) {
        return new ListRequest.Dots(FieldCodec.readId(in), FieldCodec.readPartition(in));
    }

    static void writeLastDots(ByteWriter out, ListReply.Dots m) {
        ContextCodec.writeContext(out.varint(m.id()).u8(m.status().ordinal()), m.last());
    }

    static ListReply.Dots readLastDots(ByteReader in) {
        return new ListReply.Dots(FieldCodec.readId(in), FieldCodec.readStatus(in), ContextCodec.readContext(in));
    }

    private static ByteWriter writeName(ByteWriter out, FullName name, boolean withSort) {
        out.bytes(name.key());
        return withSort ? out.bytes(name.sort()) : out;
    }

    private static FullName readName(ByteReader in, boolean withSort) {
        return new FullName(in.bytes("key"), withSort ? in.bytes("sort key") : Bytes.EMPTY);
    }

    private static ByteWriter writeNameOrNone(ByteWriter out, @Nullable FullName name) {
        return out.optional(name, present -> writeName(out, present, /* withSort= */ true));
    }

    private static @Nullable FullName readNameOrNone(ByteReader in) {
        return in.flag("the last key") ? readName(in, /* withSort= */ true) : null;
    }
}
