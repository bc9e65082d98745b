package dev.gramme.protocol.drop;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.deletion.BackgroundDelete;
import dev.gramme.protocol.index.Entries;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Tells which keys go with a dropped bucket: its own, the entries of its indexes, and the pages of its streams. */
public final class DroppedBuckets {
    private DroppedBuckets() {}

    /** Returns why no bucket of this name can be dropped; empty if it can. */
    public static Optional<Rejection> rejectionOfName(String bucket) {
        if (TableBuckets.isReserved(bucket)) {
            return Rejection.of("the bucket " + bucket + " belongs to a table: use DeleteTable");
        }
        return bucket.equals(BackgroundDelete.JOBS_BUCKET)
                ? Rejection.of("the bucket " + bucket + " holds the status of background deletes, and must stay")
                : Optional.empty();
    }

    /** Returns what a client is told while the bucket is being dropped. */
    public static String refusal(String bucket) {
        return "the bucket " + bucket + " is being dropped, and its name is not free yet";
    }

    /** Returns the name of the client's bucket with which the key is dropped, or else the key's own bucket. */
    public static String bucketOf(Key key) {
        if (key.bucket().equals(ChangeStream.PAGES)) {
            String name = key.name().text();
            return name.substring(0, Math.max(0, name.indexOf('/')));
        }
        return Entries.isHidden(key.bucket())
                ? Objects.requireNonNullElse(Entries.indexedBucketOf(key.bucket()), key.bucket())
                : key.bucket();
    }

    public static boolean isBeingDropped(String bucket, Catalogue catalogue) {
        return catalogue.hasAny(Catalogue.Kind.BEING_DROPPED)
                && catalogue.get(bucket) instanceof BucketProperties found
                && found.isBeingDropped();
    }

    static boolean isDiscarded(Key key, Catalogue catalogue) {
        return catalogue.get(bucketOf(key)) instanceof BucketProperties bucket
                && bucket.drop() instanceof BucketDrop drop
                && drop.discards();
    }

    /** Returns a log entry without the states and hints that are discarded. It is never empty. */
    public static List<Mutation> without(List<Mutation> logEntry, Catalogue catalogue) {
        if (logEntry.isEmpty() || !catalogue.hasAny(Catalogue.Kind.BEING_DROPPED)) {
            return logEntry;
        }
        List<Mutation> kept = logEntry.stream()
                .filter(mutation -> switch (mutation) {
                    case Mutation.SetState set -> !isDiscarded(set.key(), catalogue);
                    case Mutation.SetHint set -> !isDiscarded(set.key(), catalogue);
                    default -> true;
                })
                .toList();
        return kept.isEmpty() ? List.of(new Mutation.Barrier(logEntry.getFirst().partition())) : kept;
    }
}
