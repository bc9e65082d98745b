package dev.gramme.protocol.restore;

import dev.gramme.model.bucket.BucketProperties;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the parts of a {@link RestorePlan} while the buckets and tables of a backup are compared with a cluster. */
final class Findings {
    /** In {@link #detours}, the destination of a bucket that is not restored. */
    static final String LEFT_OUT = "";

    /** See {@link RestorePlan#changes}. */
    final List<BucketProperties> changes = new ArrayList<>();

    /** See {@link RestorePlan#differences}. */
    final List<String> differences = new ArrayList<>();

    /** See {@link RestorePlan#notes}. */
    final List<String> notes = new ArrayList<>();

    /** See {@link RestorePlan#detours}. */
    final SortedMap<String, String> detours = new TreeMap<>();

    /** The buckets of the backup whose records go into a strong bucket. */
    final Set<String> strong = new HashSet<>();

    void leaveOut(String bucket) {
        detours.put(bucket, LEFT_OUT);
    }
}
