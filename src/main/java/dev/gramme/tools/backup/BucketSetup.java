package dev.gramme.tools.backup;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.text.Printable;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.backup.restore.RestorePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Gives the buckets of a restore their properties, and starts their change streams. While two members are absent, the
 * cluster refuses new strong buckets and streams. These are then left out and named, so that the rest is restored.
 */
final class BucketSetup {
    private final RestoreTarget target;
    private final RestorePlan plan;
    private final List<String> missingBuckets = new ArrayList<>();
    private final List<String> missingStreams = new ArrayList<>();

    /** Zero after a refusal, so that the restore does not wait as long again for each further bucket. */
    private Duration waitForMembers;

    private final Duration giveUp;

    BucketSetup(RestoreTarget target, RestorePlan plan, Duration giveUp) {
        this.target = target;
        this.plan = plan;
        this.giveUp = giveUp;
        this.waitForMembers = giveUp;
    }

    /**
     * Takes each bucket that can't become strong out of the plan.
     *
     * @param isDeclared see {@link RestoreTarget#set}
     * @param mayLeaveOut false if only one bucket is restored, so that nothing would be left
     */
    void setProperties(Predicate<String> isDeclared, boolean mayLeaveOut) throws InterruptedException {
        for (BucketProperties change : plan.changes()) {
            String bucket = change.bucket();
            boolean isOptional = mayLeaveOut && becomesStrong(change);
            try {
                target.set(change, isDeclared.test(bucket), isOptional ? waitForMembers : giveUp);
            } catch (RestoreTarget.UnavailableException e) {
                if (!isOptional) {
                    throw e;
                }
                refused(e);
                missingBuckets.add(bucket);
                plan.leaveOut(bucket);
            }
        }
    }

    private boolean becomesStrong(BucketProperties change) {
        return change.policy() == ConflictPolicy.STRONG
                && change.table() == null
                && !(target.buckets().get(change.bucket()) instanceof BucketProperties present
                        && present.policy() == ConflictPolicy.STRONG);
    }

    private void refused(RestoreTarget.UnavailableException refusal) {
        waitForMembers = Duration.ZERO;
        System.err.println("gramme: warning: " + refusal.getMessage());
    }

    /**
     * Streams start after the data is back, so that their readers do not take it for new writes.
     *
     * @param isInPlace whether the backup is of this very cluster
     */
    void startStreams(boolean isInPlace) throws InterruptedException {
        for (Map.Entry<String, ChangeStream> each : plan.streams().entrySet()) {
            String bucket = each.getKey();
            if (isInPlace && target.buckets().containsKey(bucket)) {
                // Somebody has probably ended it since the backup.
                warnOfMissingStream(bucket, each.getValue());
                continue;
            }
            try {
                target.startStream(bucket, each.getValue(), waitForMembers);
                System.err.println("gramme: bucket " + bucket
                        + " has a new change stream. Old positions get 410, so its readers must copy the bucket again");
            } catch (RestoreTarget.UnavailableException e) {
                refused(e);
                missingStreams.add(bucket);
                warnOfMissingStream(bucket, each.getValue());
            }
        }
    }

    private static void warnOfMissingStream(String bucket, ChangeStream stream) {
        System.err.println("gramme: warning: the change stream of bucket " + Printable.of(bucket)
                + " stays off. To start it, run 'gramme bucket set " + Printable.of(bucket) + " --changes "
                + stream.kind()
                + " --shards " + stream.shards() + "'");
    }

    /** The buckets that could not become strong, and are not restored. */
    List<String> missingBuckets() {
        return List.copyOf(missingBuckets);
    }

    /** The restored buckets whose streams could not begin. */
    List<String> missingStreams() {
        return List.copyOf(missingStreams);
    }
}
