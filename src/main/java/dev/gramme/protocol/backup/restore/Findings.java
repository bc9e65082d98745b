package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.ChangeStream;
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

    /** The bucket properties to set before any data is sent. */
    final List<BucketProperties> changes = new ArrayList<>();

    /** The mismatches that prevent the restore, each as a line that tells the operator how to resolve it. */
    final List<String> differences = new ArrayList<>();

    /** Warnings about what will differ from the backup, although the restore can go ahead. */
    final List<String> notes = new ArrayList<>();

    /** By bucket of the backup, the bucket that receives its data instead, or {@link #LEFT_OUT}. */
    final SortedMap<String, String> detours = new TreeMap<>();

    /**
     * The buckets of the backup whose states go into a strong bucket. Only their states keep their registers (the
     * ballots of consensus), which would block all writes in any other bucket.
     */
    final Set<String> strong = new HashSet<>();

    /**
     * By bucket, the change streams that are on in the backup and off in the cluster. The restore starts them again, or
     * warns if somebody has probably turned one off since.
     */
    final SortedMap<String, ChangeStream> streams = new TreeMap<>();

    void leaveOut(String bucket) {
        detours.put(bucket, LEFT_OUT);
    }
}
