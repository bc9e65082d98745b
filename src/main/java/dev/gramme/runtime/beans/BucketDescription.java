package dev.gramme.runtime.beans;

import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.ConflictPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a bucket's properties as the REST API and the manifests of backups show them. */
public final class BucketDescription {
    private BucketDescription() {}

    /** Returns those of "r" and "w" that were set for the bucket, and so do not follow the defaults. */
    public static List<String> chosenQuorums(BucketProperties properties) {
        return Stream.of(BucketProperty.R, BucketProperty.W)
                .filter(properties::isChosen)
                .map(BucketProperty::name)
                .toList();
    }

    /** Returns a bucket as a backup has it. That always says which quorums were chosen, also if none was. */
    public static Bucket forBackup(BucketProperties properties, Ring ring) {
        return of(properties, ring, chosenQuorums(properties), List.of());
    }

    public static Bucket of(
            BucketProperties properties, Ring ring, @Nullable List<String> chosenQuorums, List<String> droppedIndexes) {
        Map<String, @Nullable Object> fields = new TreeMap<>();
        // Defaults are left out, because a client may send the answer back to a member that lacks the property.
        for (BucketProperty<?> property : BucketProperty.ALL) {
            if (!property.isDefaultIn(properties)) {
                fields.putAll(property.toJson(properties));
            }
        }
        fields.putAll(BucketProperty.POLICY.toJson(properties));
        fields.put("bucket", properties.bucket());
        fields.put("n", ring.replicas());
        fields.put("r", properties.readQuorum(ring));
        fields.put("w", properties.writeQuorum(ring));
        fields.put("chosenQuorums", chosenQuorums);
        fields.put("consistency", properties.policy() == ConflictPolicy.STRONG ? Bucket.STRONG : Bucket.EVENTUAL);
        fields.put("droppedIndexes", droppedIndexes);
        if (properties.table() instanceof TableDefinition table && !table.isDeleted()) {
            fields.put("table", table.text());
        }
        if (properties.drop() instanceof BucketDrop drop) {
            fields.put("dropped", Instant.ofEpochMilli(drop.beganMillis()).toString());
            fields.put("dropping", properties.isBeingDropped() ? true : null);
        }
        return Json.fromFields(fields, Bucket.class);
    }
}
