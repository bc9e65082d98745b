package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.Message;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the buckets in a backup, from which a {@link RestorePlan} is made. It begins with the properties in the
 * backup's manifest, and then {@linkplain #add sees} each state of the backup. The manifest dates from the moment when
 * the backup began, so the states have the last word: a bucket may have got sort keys or become strong while the backup
 * ran.
 */
public final class BackupContents {
    private final SortedMap<String, BucketProperties> declared = new TreeMap<>();
    private final SortedSet<String> names = new TreeSet<>();
    private final Set<String> withRecords = new HashSet<>();
    private final Set<String> withStrongValues = new HashSet<>();
    private final Set<String> withPlainValues = new HashSet<>();
    private final BackedUpTransactions transactions = new BackedUpTransactions();

    private final Drops drops;

    public BackupContents(Collection<BucketProperties> manifest) {
        this(manifest, Drops.NONE);
    }

    /** @param manifest the buckets that had properties of their own */
    public BackupContents(Collection<BucketProperties> manifest, Drops drops) {
        this.drops = drops;
        manifest.forEach(bucket -> declared.put(bucket.bucket(), bucket));
        names.addAll(declared.keySet());
    }

    /**
     * Whether clients write this key. Gramme's internal keys are not restored, except for {@linkplain
     * BackedUpTransactions transaction statuses}: index entries are derived from the values again, each cluster has its
     * own keys for agreeing on table definitions, and a bulk delete that was running must not resume and delete what is
     * restored.
     */
    public static boolean isOfClient(Key key) {
        return !Entries.isHidden(key.bucket()) && !key.equals(BackgroundDeletes.STATUSES);
    }

    public void add(Message.KeyState keyState) {
        transactions.add(keyState);
        add(StateKind.of(keyState));
    }

    /** Notes that the backup has states of this kind. Only transaction statuses must be added one by one. */
    public void add(StateKind kind) {
        if (kind.holds() == StateKind.Holds.INTERNAL) {
            return;
        }
        names.add(kind.bucket());
        if (kind.isRecord()) {
            withRecords.add(kind.bucket());
        }
        if (kind.hasValue()) {
            (kind.holds() == StateKind.Holds.STRONG_VALUE ? withStrongValues : withPlainValues).add(kind.bucket());
        }
    }

    /** Returns the bucket that stores this table; null if the backup has no such table. */
    public @Nullable String bucketOfTable(String table) {
        return StoredTable.byName(declared).get(table) instanceof StoredTable found
                ? found.bucket().bucket()
                : null;
    }

    public BackedUpTransactions transactions() {
        return transactions;
    }

    Drops drops() {
        return drops;
    }

    SortedSet<String> names() {
        return names;
    }

    SortedMap<String, BucketProperties> declared() {
        return declared;
    }

    /** Whether the bucket had properties of its own when the backup began. */
    public boolean declares(String bucket) {
        return declared.containsKey(bucket);
    }

    boolean hasValues(String bucket) {
        return withPlainValues.contains(bucket) || withStrongValues.contains(bucket);
    }

    /** Returns the properties that the bucket needs in a cluster with this N. */
    BucketProperties needs(String name, int replicas) {
        BucketProperties bucket =
                declared.getOrDefault(name, BucketProperties.builder(name).build());
        // Only an empty bucket can become strong. If the backup has strong values alone, that happened while it ran.
        // With plain values too, the strong ones may stem from an older version's restore, so the manifest decides.
        boolean isStrong = withStrongValues.contains(name) && !withPlainValues.contains(name);
        return bucket.restoredAs(name)
                .policy(isStrong ? ConflictPolicy.STRONG : bucket.policy())
                .quorums(
                        BucketProperties.fitQuorum(bucket.r(), replicas),
                        BucketProperties.fitQuorum(bucket.w(), replicas))
                .hasRecords(bucket.hasRecords() || withRecords.contains(name))
                .build();
    }
}
