package dev.gramme.protocol.compat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.catalogue.CatalogueReplica;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's catalogue as a version before format 14 has it after a merge. Such a version sends its catalogue whole,
 * holds fewer buckets, and has one time for all properties of a bucket.
 */
public final class OlderCatalogue {
    public static final CatalogueReplica.Size MAX_SIZE =
            new CatalogueReplica.Size(1_024, Indexes.MAX_OF_CLUSTER, 2 << 20);

    private final CatalogueReplica replica;

    /** Null until it is needed. */
    private Message.@Nullable CataloguePage converted;

    private long hash;

    public OlderCatalogue(CatalogueReplica replica) {
        this.replica = replica;
    }

    public static boolean isUsedBy(MemberDescriptor member) {
        return member.wireFormat() < Formats.CATALOGUES;
    }

    /**
     * Returns a message with these buckets that an older member understands: all properties of each get the time of its
     * last change.
     */
    public static Message.CataloguePage pageOf(List<BucketProperties> buckets) {
        return new Message.CataloguePage(
                buckets.stream().map(bucket -> bucket.at(bucket.time())).toList());
    }

    /** Must be called whenever the replica has changed. */
    public void invalidate() {
        converted = null;
    }

    /** Whether an older member can hold all buckets that are in use. */
    public boolean fits() {
        CatalogueReplica.Size size = replica.size();
        return size.buckets() <= MAX_SIZE.buckets() && size.characters() <= MAX_SIZE.characters();
    }

    /** The hash that an older member computes. The first call after a change scans the catalogue. */
    public long hash() {
        converted();
        return hash;
    }

    /**
     * Returns the whole catalogue for an older member.
     *
     * @param theirs the catalogue that the member has just sent. If it still uses a DynamoDB table whose bucket was
     *     retired here, the deletion is added to the result. That has only the latest deletions otherwise, so the
     *     member might go on serving a table that was deleted long ago
     */
    public Message.CataloguePage answerTo(Message.@Nullable CataloguePage theirs) {
        List<BucketProperties> all = new ArrayList<>(converted().buckets());
        for (BucketProperties bucket : theirs == null ? List.<BucketProperties>of() : theirs.buckets()) {
            BucketProperties ours = replica.catalogue().get(bucket.bucket());
            if (ours != null && ours.isRetired() && !bucket.isRetired()) {
                all.add(ours.at(ours.time()));
            }
        }
        return new Message.CataloguePage(all);
    }

    private Message.CataloguePage converted() {
        if (converted == null) {
            converted = pageOf(keptBuckets(replica.catalogue()));
            hash = Hashes.fnv(MessageCodec.encode(converted));
        }
        return converted;
    }

    /**
     * Selects and orders the buckets as an older version does, or the hashes would never match: the first that are in
     * use, and as many of the latest retired ones (those of deleted tables).
     */
    private static List<BucketProperties> keptBuckets(Catalogue catalogue) {
        int most = MAX_SIZE.buckets();
        Stream<BucketProperties> retired = catalogue.list(Catalogue.Kind.ANY).stream()
                .filter(BucketProperties::isRetired)
                .sorted(CatalogueReplica.LATEST_FIRST)
                .limit(most);
        return Stream.concat(catalogue.list(Catalogue.Kind.USED, "", most).stream(), retired)
                .sorted(Comparator.comparing(BucketProperties::bucket))
                .toList();
    }
}
