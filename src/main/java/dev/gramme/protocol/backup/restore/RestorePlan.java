package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.drop.DroppedBuckets;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The plan for restoring a backup into a cluster, which {@code gramme restore} makes before it sends anything. It says
 * which {@linkplain #changes properties} the buckets need first, and {@linkplain #route into which bucket} each state
 * goes. If there are {@linkplain #differences differences} that only the operator can resolve, nothing may be restored.
 *
 * <p>A plain bucket is matched by its name ({@link BucketComparison}). A DynamoDB table is matched by the table's name
 * ({@link TableComparison}), because its bucket has another name each time that it is created. The states of a table
 * may therefore take a <em>detour</em> into another bucket.
 */
public final class RestorePlan {
    /** The cluster that receives the backup. */
    public interface Target {
        /** Returns N, the number of replicas of each key. */
        int replicas();

        /** The buckets that have properties of their own, without those of deleted tables. */
        SortedMap<String, BucketProperties> buckets();

        /** Whether the cluster remembers that it has deleted the table in this bucket; empty if it does not tell. */
        Optional<Boolean> isDeletedTable(String bucket);

        default Drops drops() {
            return Drops.NONE;
        }

        /** Empty if the bucket can't be listed. */
        Optional<Boolean> hasValues(String bucket);
    }

    private final BackupContents backup;
    private final Target target;
    private final Findings findings = new Findings();

    /**
     * The keys that a committed transaction had yet to write when they were backed up, with their new values. These
     * come from the transaction status.
     */
    private final SortedMap<Key, Message.KeyState> completions;

    private final boolean restoresTransactions;
    private boolean isNameTaken;

    /**
     * @param skipped the names of buckets and tables to leave out
     * @param returnsDeleted whether a dropped bucket comes back, and the items of a deleted table go into a later
     *     table of the same name
     */
    public RestorePlan(BackupContents backup, Target target, List<String> skipped, boolean returnsDeleted) {
        this.backup = backup;
        this.target = target;
        SortedMap<String, StoredTable> present = StoredTable.byName(target.buckets());
        SortedMap<String, StoredTable> backedUp = new TreeMap<>();
        StoredTable.byName(backup.declared())
                .values()
                .forEach(each -> backedUp.put(each.bucket().bucket(), each));
        List<String> unknown = new ArrayList<>(skipped);
        this.restoresTransactions = !unknown.removeIf(Catalogue.TRANSACTIONS::equals);
        if (!restoresTransactions) {
            findings.leaveOut(Catalogue.TRANSACTIONS);
        }
        this.completions = backup.transactions().completions();
        for (String bucket : backup.names()) {
            StoredTable table = backedUp.get(bucket);
            String name = table == null ? bucket : table.table().name();
            if (skipped.contains(name)) {
                unknown.removeIf(name::equals);
                findings.leaveOut(bucket);
                noteSkippedTransactions(name, backup.needs(bucket, target.replicas()));
            } else if (table != null) {
                new TableComparison(target, returnsDeleted, findings).compare(table, present.get(name));
            } else if (TableBuckets.isReserved(bucket)) {
                findings.leaveOut(bucket);
                if (backup.hasValues(bucket)) {
                    findings.notes.add(
                            "bucket " + bucket + " is left out: its table did not exist when the backup began");
                }
            } else if (backup.drops()
                            .obstacle(bucket, target.drops(), returnsDeleted)
                            .orElse(null)
                    instanceof String why) {
                findings.leaveOut(bucket);
                findings.notes.add("bucket " + bucket + " is left out, because " + why);
            } else {
                new BucketComparison(backup, target, findings).compare(bucket);
            }
        }
        unknown.forEach(name -> findings.differences.add("the backup has no bucket or table " + name + " to skip"));
    }

    /**
     * Plans to restore one bucket or table. The outcomes of transactions are left out, because they concern others too.
     */
    public RestorePlan(BackupContents backup, Target target, Selection only, boolean returnsDeleted) {
        this.backup = backup;
        this.target = target;
        this.restoresTransactions = false;
        this.completions = backup.transactions().completions();
        // Leave everything out, which is a detour to nowhere. The selection then removes its own bucket's detour.
        backup.names().forEach(bucket -> findings.leaveOut(bucket));
        findings.leaveOut(Catalogue.TRANSACTIONS);
        StoredTable table = StoredTable.byName(backup.declared()).get(only.name());
        if (only.isTable() && table != null) {
            selectTable(table, only, returnsDeleted);
        } else if (!only.isTable() && backup.names().contains(only.name()) && !TableBuckets.isReserved(only.name())) {
            selectBucket(backup.needs(only.name(), target.replicas()), only, returnsDeleted);
        } else {
            findings.differences.add("the backup has no " + (only.isTable() ? "table " : "bucket ") + only.name()
                    + (table == null ? "" : ", but a table of that name. Use --table"));
        }
    }

    private void selectBucket(BucketProperties original, Selection only, boolean returnsDeleted) {
        findings.detours.remove(original.bucket());
        // A copy revives nothing in the cluster, but needs a backup that has the whole bucket.
        Drops ofCluster = only.newName() == null ? target.drops() : Drops.NONE;
        if (backup.drops()
                        .obstacle(original.bucket(), ofCluster, returnsDeleted)
                        .orElse(null)
                instanceof String why) {
            findings.differences.add("bucket " + original.bucket() + " can't be restored, because " + why);
        } else if (only.newName() instanceof String name
                && target.drops().inProgress().contains(name)) {
            findings.differences.add(DroppedBuckets.refusal(name) + ". Wait for that, or choose another name");
        } else if (only.newName() == null) {
            new BucketComparison(backup, target, findings).compare(original.bucket());
        } else {
            BucketProperties copy = only.copyOf(original);
            BucketProperties present = target.buckets().get(copy.bucket());
            // A bucket without properties of its own exists all the same if it has values.
            Optional<Boolean> isTaken = present == null ? target.hasValues(copy.bucket()) : Optional.of(true);
            if (isTaken.isEmpty()) {
                findings.differences.add(
                        "can't tell whether bucket " + copy.bucket() + " is in use, because it can't be"
                                + " listed. Check that the access key may read it, and that no partition lacks owners: 'gramme doctor'");
            }
            isNameTaken = isTaken.orElse(false);
            copy(original, present == null ? copy : present, present == null);
        }
    }

    private void selectTable(StoredTable original, Selection only, boolean returnsDeleted) {
        findings.detours.remove(original.bucket().bucket());
        StoredTable present =
                StoredTable.byName(target.buckets()).get(Objects.requireNonNullElse(only.newName(), only.name()));
        if (only.newName() == null) {
            new TableComparison(target, returnsDeleted, findings).compare(original, present);
            // The table was deleted after the backup. Among many tables that is only worth a note, but here nothing
            // would be restored. So the comparison's note becomes an obstacle.
            if (Findings.LEFT_OUT.equals(findings.detours.get(original.bucket().bucket()))) {
                findings.differences.add(findings.notes.removeLast() + ". Or restore it with --as"
                        + (present == null ? " " + only.name() : " under a new name"));
            }
        } else {
            isNameTaken = present != null;
            copy(
                    original.bucket(),
                    present == null ? only.copyOf(original.table(), target) : present.bucket(),
                    present == null);
        }
    }

    private void copy(BucketProperties original, BucketProperties copy, boolean isNew) {
        findings.detours.put(original.bucket(), copy.bucket());
        if (copy.policy() == ConflictPolicy.STRONG) {
            findings.strong.add(original.bucket());
        }
        if (isNew) {
            findings.changes.add(copy);
        }
    }

    /** Whether the new name of a selection is in use. Then only the restore that created it may continue. */
    public boolean isNameTaken() {
        return isNameTaken;
    }

    /**
     * Warns that the outcomes of transactions on a skipped bucket are still restored. The stored outcome of an ended
     * transaction does not name its keys, so it can't be left out together with their bucket.
     */
    private void noteSkippedTransactions(String name, BucketProperties skipped) {
        if (hasTransactions() && skipped.policy() == ConflictPolicy.STRONG) {
            findings.notes.add(name
                    + " is skipped, but retries of the transactions that wrote to it still get their first outcome,"
                    + " and write nothing. To let all retries run again, add --skip '" + Catalogue.TRANSACTIONS + "'");
        }
    }

    /** Restores nothing of a bucket after all, as if it had been skipped. */
    public void leaveOut(String bucket) {
        findings.leaveOut(bucket);
        findings.strong.remove(bucket);
        findings.streams.remove(bucket);
    }

    /** The properties to set before any state is sent. */
    public List<BucketProperties> changes() {
        return List.copyOf(findings.changes);
    }

    /** One line for each thing that does not fit, with the way out. */
    public List<String> differences() {
        return List.copyOf(findings.differences);
    }

    /** One line for each thing that will not be as it is in the backup, although the restore can go ahead. */
    public List<String> notes() {
        return List.copyOf(findings.notes);
    }

    /** The buckets whose states go into another bucket, with its name; with an empty name if they are left out. */
    public SortedMap<String, String> detours() {
        return new TreeMap<>(findings.detours);
    }

    /** Whether states go into another bucket, and so into other partitions. */
    public boolean movesKeys() {
        return !findings.detours.values().stream().allMatch(Findings.LEFT_OUT::equals);
    }

    /** By bucket, the change streams that are on in the backup and off in the cluster. */
    public SortedMap<String, ChangeStream> streams() {
        return new TreeMap<>(findings.streams);
    }

    /** Whether the outcomes of transactions are restored. */
    public boolean hasTransactions() {
        return restoresTransactions && backup.transactions().hasStatusKeys();
    }

    /**
     * Returns the states to send for a page of the backup, in the order of their keys. Keys that get their values from
     * a transaction status are left out, and sent as {@link #completions(int, int)}.
     *
     * @param partitions the number of partitions in the backup
     */
    public List<Message.KeyState> route(List<Message.KeyState> page, int partitions) {
        return page.stream()
                .filter(keyState -> !completions.containsKey(keyState.key()))
                .flatMap(keyState -> route(keyState, partitions).stream())
                .sorted(Comparator.comparing(Message.KeyState::key))
                .toList();
    }

    /**
     * Returns the states to send after the pages of a partition: the keys that get their values from a transaction
     * status. Together they may be too large for a page.
     *
     * @param partitions the number of partitions in the backup
     */
    public List<Message.KeyState> completions(int partition, int partitions) {
        return completions.values().stream()
                .filter(keyState -> keyState.key().token().partition(partitions) == partition)
                .flatMap(keyState -> route(keyState, partitions).stream())
                .toList();
    }

    private Optional<Message.KeyState> route(Message.KeyState keyState, int partitions) {
        Key key = keyState.key();
        VersionSet state = keyState.state();
        String bucket = findings.detours.getOrDefault(key.bucket(), key.bucket());
        if (bucket.equals(Findings.LEFT_OUT)) {
            return Optional.empty();
        }
        if (!BackupContents.isOfClient(key)) {
            return backup.transactions().ended(keyState);
        }
        return Optional.of(new Message.KeyState(
                bucket.equals(key.bucket()) ? key : Key.of(bucket, key.fullName(), partitions),
                keyState.digest(),
                // Older versions restored strong keys into any bucket, so a key may have a register although its bucket
                // is not strong. There it would block all writes, so drop it.
                state.register() == null || findings.strong.contains(key.bucket())
                        ? state
                        : new VersionSet(state.context(), state.siblings())));
    }
}
