package dev.gramme.protocol.catalogue;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.codec.CatalogueCodec;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import java.util.List;

/**
 * The stored form of bucket properties, in the catalogue's files and in the key of a {@link TableAgreement}. The layout
 * is frozen, however the messages change: the oldest format that can express the buckets, a marker, the buckets, and
 * from format 14 on a zero. The marker and the zero let releases that decode these bytes as a message read them.
 */
public final class StoredBuckets {
    private static final int MARKER = 8;

    private StoredBuckets() {}

    public static Bytes encode(List<BucketProperties> buckets) {
        int format = formatOf(buckets);
        ByteWriter out = new ByteWriter(256).u8(format).u8(MARKER);
        out.list(buckets, bucket -> CatalogueCodec.writeBucket(out, format, bucket));
        if (format >= Formats.CATALOGUES) {
            out.u8(0);
        }
        return out.toBytes();
    }

    /** @throws MalformedException if the bytes are something else, or if a newer version wrote them */
    public static List<BucketProperties> decode(Bytes bytes) {
        ByteReader in = new ByteReader(bytes);
        int format = in.u8("the format");
        if (format > MessageCodec.FORMAT) {
            throw in.malformed(
                    "buckets in format " + format + "; this version supports formats up to " + MessageCodec.FORMAT);
        }
        if (in.u8("the marker") != MARKER) {
            throw in.malformed("not a list of buckets");
        }
        List<BucketProperties> buckets =
                in.list("buckets", CatalogueCodec.MIN_BUCKET_BYTES, () -> CatalogueCodec.readBucket(in, format));
        if (format >= Formats.CATALOGUES && in.u8("the last byte") != 0) {
            throw in.malformed("the buckets do not end with a zero");
        }
        in.end("the buckets");
        // The encoder always chooses the oldest format that fits, so it has not written these bytes. They are damaged,
        // and the properties in them may be wrong.
        if (formatOf(buckets) != format) {
            throw in.malformed("buckets in format " + format + ", which need format " + formatOf(buckets));
        }
        return buckets;
    }

    private static int formatOf(List<BucketProperties> buckets) {
        return buckets.stream().mapToInt(CatalogueCodec::formatOf).max().orElse(Formats.FIRST);
    }
}
