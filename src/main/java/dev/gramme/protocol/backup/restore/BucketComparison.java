package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketPropertiesBuilder;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Plans the restore of a bucket that is not a DynamoDB table, by comparing its properties in the backup with those in
 * the cluster. It adds the properties to set, warnings and obstacles to the {@link Findings}. Below, {@code wanted} is
 * from the backup, {@code present} from the cluster, and {@code next} is the result.
 *
 * <p>A bucket that the cluster has not configured gets the backup's properties. A configured one gets them only in
 * place of defaults, and only while it has no values. The indexes of both are kept. If the conflict policies still
 * differ after that, the bucket can't be restored.
 */
final class BucketComparison {
    /** The properties that decide which values readers see. */
    private static final List<BucketProperty<?>> RULES = BucketProperty.ALL.stream()
            .filter(property -> property.restore() == BucketProperty.Restore.REPLACE_DEFAULT)
            .toList();

    private final BackupContents backup;
    private final RestorePlan.Target target;
    private final Findings findings;

    BucketComparison(BackupContents backup, RestorePlan.Target target, Findings findings) {
        this.backup = backup;
        this.target = target;
        this.findings = findings;
    }

    /** @param bucket its name in the backup */
    void compare(String bucket) {
        compareProperties(backup.needs(bucket, target.replicas()));
        noteStream(bucket);
    }

    private void compareProperties(BucketProperties wanted) {
        String name = wanted.bucket();
        BucketProperties defaults = BucketProperties.builder(name).build();
        BucketProperties present = target.buckets().getOrDefault(name, defaults);
        boolean isSet = target.buckets().containsKey(name);
        BucketProperties next = isSet ? filled(present, wanted) : wanted;
        boolean becomesStrong = next.policy() == ConflictPolicy.STRONG && present.policy() != next.policy();
        // The backup's rules differ from the cluster's. If the bucket has values, another conflict policy or time to
        // live could delete some, so the cluster's rules stay. If the bucket can't be listed, assume that it has
        // values, unless it is to become strong: the nodes themselves refuse that for a bucket with values.
        if ((isSet || becomesStrong)
                && !differingRules(next, present).isEmpty()
                && target.hasValues(name).orElse(!becomesStrong)) {
            next = present;
        }
        if (next.policy() != wanted.policy()) {
            refuse(wanted, present);
            return;
        }
        if (wanted.policy() == ConflictPolicy.STRONG) {
            findings.strong.add(name);
        }
        List<BucketProperty<?>> kept = differingRules(next, wanted);
        if (!kept.isEmpty() && backup.declares(name)) {
            findings.notes.add("bucket " + name + " keeps " + describe(kept, next) + "; in the backup it has "
                    + describe(kept, wanted));
        }
        Indexes indexes = indexesOfBoth(wanted, present);
        boolean hasRecords = wanted.hasRecords() || present.hasRecords();
        // Set the properties only if the backup adds something: the bucket itself, rules, sort keys or indexes.
        if ((!isSet && backup.declares(name))
                || !differingRules(next, present).isEmpty()
                || hasRecords != present.hasRecords()
                || indexes.all().size() > present.indexes().all().size()) {
            findings.changes.add((hasRecords ? next.withRecords() : next).with(indexes));
        }
    }

    /** Returns the cluster's properties, with those of the backup in place of the defaults. */
    private static BucketProperties filled(BucketProperties present, BucketProperties wanted) {
        BucketPropertiesBuilder filled = present.restoredAs(present.bucket());
        for (BucketProperty<?> rule : differingRules(present, wanted)) {
            if (rule.isDefaultIn(present)) {
                rule.copy(wanted, filled);
            }
        }
        return filled.build();
    }

    private static List<BucketProperty<?>> differingRules(BucketProperties one, BucketProperties other) {
        return RULES.stream().filter(rule -> rule.differs(one, other)).toList();
    }

    private static String describe(List<BucketProperty<?>> rules, BucketProperties bucket) {
        return rules.stream().map(rule -> describe(rule, bucket)).collect(Collectors.joining(" and "));
    }

    private static String describe(BucketProperty<?> rule, BucketProperties bucket) {
        boolean isQuorum = rule.equals(BucketProperty.R) || rule.equals(BucketProperty.W);
        return isQuorum && rule.isDefaultIn(bucket)
                ? "the default " + rule.name()
                : rule.name() + " " + rule.toJson(bucket).get(rule.name());
    }

    private void refuse(BucketProperties wanted, BucketProperties present) {
        String name = wanted.bucket();
        // The policies conflict, but the backup has no values of this bucket, so nothing is lost without it.
        if (!backup.hasValues(name)) {
            findings.leaveOut(name);
            return;
        }
        String skip = "--skip " + name + ", and copy the values with 'gramme export --from' and 'gramme import'";
        findings.differences.add(
                "bucket " + name + " has the conflict policy " + wanted.policy().text() + " in the backup, and "
                        + present.policy().text() + " in the cluster. "
                        + remedy(wanted, present) + skip);
    }

    private static String remedy(BucketProperties wanted, BucketProperties present) {
        if (present.policy() == ConflictPolicy.STRONG) {
            return "A strong bucket stays strong, so add ";
        }
        return wanted.policy() == ConflictPolicy.STRONG
                ? "Make it strong, which is possible once it is empty. Or add "
                : "Give it the backup's conflict policy. Or add ";
    }

    private Indexes indexesOfBoth(BucketProperties wanted, BucketProperties present) {
        List<Index> all = new ArrayList<>(present.indexes().all());
        for (Index index : wanted.indexes().all()) {
            Index same = present.indexes().named(index.name());
            if (same == null) {
                all.add(Index.of(index.name(), index.fields()));
            } else if (!same.fields().equals(index.fields())) {
                findings.differences.add("the index " + index.name() + " of bucket " + wanted.bucket()
                        + " has the fields "
                        + index.fields() + " in the backup, and " + same.fields()
                        + " in the cluster. Drop or rename it in the cluster, or add --skip " + wanted.bucket());
            }
        }
        return Indexes.of(all);
    }

    /** Notes a stream that is on in the backup and off in the cluster, unless the bucket is left out. */
    private void noteStream(String name) {
        BucketProperties backedUp = backup.declared().get(name);
        BucketProperties present = target.buckets().get(name);
        if (backedUp != null
                && backedUp.stream() instanceof ChangeStream stream
                && (present == null || present.stream() == null)
                && !findings.detours.containsKey(name)) {
            findings.streams.put(name, stream);
        }
    }
}
