package dev.gramme.protocol.restore;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says into which bucket each record of a backup goes, and which properties the buckets need first. If there are
 * {@linkplain #differences differences}, nothing may be restored.
 *
 * <p>A bucket is found by its name. A table is found by the table's name, because its bucket has another name each time
 * that it is created.
 */
public final class RestorePlan {
    /** The cluster that receives the backup. */
    public interface Target {
        /** N. */
        int replicas();

        /** The buckets that have properties of their own, without those of deleted tables. */
        SortedMap<String, BucketProperties> buckets();

        /** Whether the cluster remembers that it has deleted the table in this bucket; empty if it does not tell. */
        Optional<Boolean> isDeletedTable(String bucket);

        /** @param otherwise the result if that can't be found out */
        boolean hasValues(String bucket, boolean otherwise);
    }

    private record StoredTable(BucketProperties bucket, Table table) {}

    private final BackupContents backup;
    private final Target target;
    private final List<BucketProperties> changes = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final SortedMap<String, String> detours = new TreeMap<>();
    private final Set<String> strong = new HashSet<>();
    private final SortedMap<Key, Message.KeyState> completions;
    private final boolean restoresTransactions;
    private boolean isNameTaken;

    /**
     * @param skipped the names of buckets and tables to leave out
     * @param returnsDeleted whether the items of a deleted table go into a later table of the same name
     */
    public RestorePlan(BackupContents backup, Target target, List<String> skipped, boolean returnsDeleted) {
        this.backup = backup;
        this.target = target;
        SortedMap<String, StoredTable> present = tables(target.buckets());
        SortedMap<String, StoredTable> backedUp = new TreeMap<>();
        tables(backup.declared()).values().forEach(each -> backedUp.put(each.bucket.bucket(), each));
        List<String> unknown = new ArrayList<>(skipped);
        this.restoresTransactions = !unknown.removeIf(Catalogue.TRANSACTIONS::equals);
        if (!restoresTransactions) {
            detours.put(Catalogue.TRANSACTIONS, "");
        }
        this.completions = backup.transactions().completions();
        for (String bucket : backup.names()) {
            StoredTable table = backedUp.get(bucket);
            String name = table == null ? bucket : table.table.name();
            if (skipped.contains(name)) {
                unknown.removeIf(name::equals);
                detours.put(bucket, "");
                noteSkippedTransactions(name, backup.needs(bucket, target.replicas()));
            } else if (table != null) {
                compare(table, present.get(name), returnsDeleted);
            } else if (TableBuckets.isReserved(bucket)) {
                detours.put(bucket, "");
                if (backup.hasValues(bucket)) {
                    notes.add("bucket " + bucket + " is left out: its table did not exist when the backup began");
                }
            } else {
                compare(backup.needs(bucket, target.replicas()));
                noteStream(bucket);
            }
        }
        unknown.forEach(name -> differences.add("the backup has no bucket or table " + name + " to skip"));
    }

    /**
     * Plans to restore one bucket or table. The outcomes of transactions are left out, because they concern others too.
     */
    public RestorePlan(BackupContents backup, Target target, Selection only, boolean returnsDeleted) {
        this.backup = backup;
        this.target = target;
        this.restoresTransactions = false;
        this.completions = backup.transactions().completions();
        backup.names().forEach(bucket -> detours.put(bucket, ""));
        detours.put(Catalogue.TRANSACTIONS, "");
        StoredTable table = tables(backup.declared()).get(only.name());
        if (only.isTable() && table != null) {
            selectTable(table, only, returnsDeleted);
        } else if (!only.isTable() && backup.names().contains(only.name()) && !TableBuckets.isReserved(only.name())) {
            selectBucket(backup.needs(only.name(), target.replicas()), only);
        } else {
            differences.add("the backup has no " + (only.isTable() ? "table " : "bucket ") + only.name()
                    + (table == null ? "" : ", but a table of that name. Use --table"));
        }
    }

    private void selectBucket(BucketProperties original, Selection only) {
        detours.remove(original.bucket());
        if (only.newName() == null) {
            compare(original);
            noteStream(original.bucket());
        } else {
            BucketProperties copy = only.copyOf(original);
            BucketProperties present = target.buckets().get(copy.bucket());
            isNameTaken = present != null || target.hasValues(copy.bucket(), true);
            copy(original, present == null ? copy : present, present == null);
        }
    }

    private void selectTable(StoredTable original, Selection only, boolean returnsDeleted) {
        detours.remove(original.bucket.bucket());
        StoredTable present = tables(target.buckets()).get(Objects.requireNonNullElse(only.newName(), only.name()));
        if (only.newName() == null) {
            compare(original, present, returnsDeleted);
        } else {
            isNameTaken = present != null;
            copy(
                    original.bucket,
                    present == null ? only.copyOf(original.table, target) : present.bucket,
                    present == null);
        }
    }

    private void copy(BucketProperties original, BucketProperties copy, boolean isNew) {
        detours.put(original.bucket(), copy.bucket());
        if (copy.policy() == ConflictPolicy.STRONG) {
            strong.add(original.bucket());
        }
        if (isNew) {
            changes.add(copy);
        }
    }

    /** Whether the new name of a selection is in use. Then only the restore that created it may continue. */
    public boolean isNameTaken() {
        return isNameTaken;
    }

    private void noteStream(String name) {
        BucketProperties backedUp = backup.declared().get(name);
        BucketProperties present = target.buckets().get(name);
        if (backedUp != null
                && backedUp.stream() instanceof ChangeStream stream
                && (present == null || present.stream() == null)) {
            notes.add("the change stream of bucket " + name
                    + " is off, and its events are not restored. After the restore,"
                    + " run 'gramme bucket set " + name + " --changes " + stream.kind()
                    + (stream.shards() > 1 ? " --shards " + stream.shards() : "")
                    + "', and let its readers copy the bucket again");
        }
    }

    private void noteStream(Table wanted, @Nullable StoredTable present) {
        if (wanted.streamView().isEmpty()) {
            return;
        }
        if (present == null) {
            notes.add("table " + wanted.name()
                    + " gets a new stream, without the old one's records: give its readers the new ARN");
        } else if (present.table.streamView().isEmpty()) {
            notes.add("the stream of table " + wanted.name()
                    + " is off; in the backup it is on. Enable it with UpdateTable");
        }
    }

    /** An ended record does not name its keys, so it can't be left out together with their bucket. */
    private void noteSkippedTransactions(String name, BucketProperties skipped) {
        if (hasTransactions() && skipped.policy() == ConflictPolicy.STRONG) {
            notes.add(name
                    + " is skipped, but retries of the transactions that wrote to it still get their first outcome,"
                    + " and write nothing. To let all retries run again, add --skip '" + Catalogue.TRANSACTIONS + "'");
        }
    }

    /** By their names. Of several with the same name, clients see the one in the last bucket. */
    private static SortedMap<String, StoredTable> tables(SortedMap<String, BucketProperties> buckets) {
        SortedMap<String, StoredTable> tables = new TreeMap<>();
        for (BucketProperties bucket : buckets.values()) {
            TableDefinition definition = bucket.table();
            Table table = definition == null ? null : Table.parse(bucket.bucket(), definition.text());
            if (table != null) {
                tables.put(table.name(), new StoredTable(bucket, table));
            }
        }
        return tables;
    }

    private void compare(StoredTable wanted, @Nullable StoredTable present, boolean returnsDeleted) {
        String bucket = wanted.bucket.bucket();
        String name = wanted.table.name();
        boolean isInPlace = present != null && present.bucket.bucket().equals(bucket);
        if (wanted.bucket.policy() == ConflictPolicy.STRONG) {
            strong.add(bucket);
        }
        Optional<Boolean> isDeleted =
                isInPlace || (present != null && returnsDeleted) ? Optional.of(false) : target.isDeletedTable(bucket);
        if (isDeleted.isEmpty() && present != null) {
            differences.add("the cluster does not tell whether table " + name + " was deleted after the backup, and"
                    + " created again. Use an access key that may read the table, or add --return-deleted");
        } else if (isDeleted.orElse(false)) {
            detours.put(bucket, "");
            notes.add("table " + name + " is left out, because it was deleted after the backup. To get its items back, "
                    + (present == null ? "create the table and " : "") + "add --return-deleted");
        } else if (present == null) {
            noteStream(wanted.table, null);
            int majority = Ring.majorityOf(target.replicas());
            changes.add(BucketProperties.builder(bucket)
                    .policy(wanted.bucket.policy())
                    .quorums(majority, majority)
                    .hasRecords(true)
                    .indexes(wanted.bucket.indexes())
                    .table(Objects.requireNonNull(wanted.bucket.table()))
                    .build());
        } else if (!shape(wanted).equals(shape(present))) {
            differences.add("table " + name + " is " + shape(wanted) + " in the backup, and " + shape(present)
                    + " in the cluster. Delete it in the cluster, or add --skip " + name);
        } else {
            noteStream(wanted.table, present);
            if (!isInPlace) {
                detours.put(bucket, present.bucket.bucket());
            }
            if (!settings(wanted.table).equals(settings(present.table))) {
                notes.add("table " + name + " keeps " + settings(present.table) + "; in the backup it has "
                        + settings(wanted.table));
            }
        }
    }

    /** Describes everything on which the names and the encoding of the items depend. */
    private static String shape(StoredTable stored) {
        return (stored.bucket.policy() == ConflictPolicy.STRONG ? "strong" : "always writable") + " with the key "
                + stored.table.key().attributes().stream()
                        .map(attribute -> attribute.name() + " (" + attribute.type() + ")")
                        .collect(Collectors.joining(", "));
    }

    private static String settings(Table table) {
        return "the indexes "
                + table.indexes().stream()
                        .map(index -> index.name() + index.key().names())
                        .sorted()
                        .toList()
                + (table.timeToLive() == null ? " and no expiry" : " and expiry by " + table.timeToLive());
    }

    private void compare(BucketProperties wanted) {
        String name = wanted.bucket();
        BucketProperties defaults = BucketProperties.defaults(name, target.replicas());
        BucketProperties present = target.buckets().getOrDefault(name, defaults);
        boolean isSet = target.buckets().containsKey(name);
        BucketProperties next = isSet ? filled(present, wanted) : wanted;
        boolean becomesStrong = next.policy() == ConflictPolicy.STRONG && present.policy() != next.policy();
        // Another conflict policy or time to live may delete the values that are there. The nodes themselves refuse
        // to make a bucket with values strong.
        if ((isSet || becomesStrong) && !rules(next).equals(rules(present)) && target.hasValues(name, !becomesStrong)) {
            next = present;
        }
        if (next.policy() != wanted.policy()) {
            refuse(wanted, present);
            return;
        }
        if (wanted.policy() == ConflictPolicy.STRONG) {
            strong.add(name);
        }
        if (!rules(next).equals(rules(wanted)) && backup.declares(name)) {
            notes.add("bucket " + name + " keeps " + rules(next) + "; in the backup it has " + rules(wanted));
        }
        Indexes indexes = indexesOfBoth(wanted, present);
        boolean hasRecords = wanted.hasRecords() || present.hasRecords();
        if ((!isSet && backup.declares(name))
                || !rules(next).equals(rules(present))
                || hasRecords != present.hasRecords()
                || indexes.all().size() > present.indexes().all().size()) {
            changes.add((hasRecords ? next.withRecords() : next).with(indexes));
        }
    }

    /** Returns the cluster's properties, with those of the backup in place of the defaults. */
    private static BucketProperties filled(BucketProperties present, BucketProperties wanted) {
        return BucketProperties.builder(present.bucket())
                .policy(present.policy() == ConflictPolicy.SIBLINGS ? wanted.policy() : present.policy())
                .quorums(present.r(), present.w())
                .ttlSeconds(present.ttlSeconds() == 0 ? wanted.ttlSeconds() : present.ttlSeconds())
                .resolvesToLatest(present.resolvesToLatest() || wanted.resolvesToLatest())
                .build();
    }

    /** Describes the properties that decide which values readers see. */
    private static String rules(BucketProperties bucket) {
        return "conflictPolicy " + bucket.policy().text() + ", ttlSeconds " + bucket.ttlSeconds() + " and resolve "
                + (bucket.resolvesToLatest() ? "latest" : "siblings");
    }

    private void refuse(BucketProperties wanted, BucketProperties present) {
        String name = wanted.bucket();
        if (!backup.hasValues(name)) {
            detours.put(name, "");
            return;
        }
        String skip = "--skip " + name + ", and copy the values with 'gramme export --from' and 'gramme import'";
        differences.add(
                "bucket " + name + " has the conflict policy " + wanted.policy().text() + " in the backup, and "
                        + present.policy().text() + " in the cluster. "
                        + (present.policy() == ConflictPolicy.STRONG
                                ? "A strong bucket stays strong, so add "
                                : wanted.policy() == ConflictPolicy.STRONG
                                        ? "Make it strong, which is possible once it is empty. Or add "
                                        : "Give it the backup's conflict policy. Or add ")
                        + skip);
    }

    private Indexes indexesOfBoth(BucketProperties wanted, BucketProperties present) {
        List<Index> all = new ArrayList<>(present.indexes().all());
        for (Index index : wanted.indexes().all()) {
            Index same = present.indexes().named(index.name());
            if (same == null) {
                all.add(Index.of(index.name(), index.fields()));
            } else if (!same.fields().equals(index.fields())) {
                differences.add("the index " + index.name() + " of bucket " + wanted.bucket() + " has the fields "
                        + index.fields() + " in the backup, and " + same.fields()
                        + " in the cluster. Drop or rename it in the cluster, or add --skip " + wanted.bucket());
            }
        }
        return Indexes.of(all);
    }

    /** The properties to set before any record is sent. */
    public List<BucketProperties> changes() {
        return List.copyOf(changes);
    }

    /** One line for each thing that does not fit, with the way out. */
    public List<String> differences() {
        return List.copyOf(differences);
    }

    /** One line for each thing that will not be as it is in the backup, although the restore can go ahead. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** The buckets whose records go into another bucket, with its name; with an empty name if they are left out. */
    public SortedMap<String, String> detours() {
        return new TreeMap<>(detours);
    }

    /** Whether the outcomes of transactions are restored. */
    public boolean hasTransactions() {
        return restoresTransactions && backup.transactions().hasRecords();
    }

    /** Whether records go into strong buckets. */
    public boolean hasStrongKeys() {
        return !strong.isEmpty();
    }

    /**
     * Returns the records to send for a page of the backup, in the order of their keys.
     *
     * @param partitions Q of the backup
     */
    public List<Message.KeyState> route(List<Message.KeyState> page, int partitions) {
        return page.stream()
                .filter(record -> !completions.containsKey(record.key()))
                .flatMap(record -> route(record, partitions).stream())
                .sorted(Comparator.comparing(Message.KeyState::key))
                .toList();
    }

    /**
     * Returns the records to send after the pages of a partition: the keys that get their values from a transaction
     * record. Together they may be too large for a page.
     *
     * @param partitions Q of the backup
     */
    public List<Message.KeyState> completions(int partition, int partitions) {
        return completions.values().stream()
                .filter(record -> record.key().token().partition(partitions) == partition)
                .flatMap(record -> route(record, partitions).stream())
                .toList();
    }

    private Optional<Message.KeyState> route(Message.KeyState record, int partitions) {
        Key key = record.key();
        VersionSet state = record.state();
        String bucket = detours.getOrDefault(key.bucket(), key.bucket());
        if (bucket.isEmpty()) {
            return Optional.empty();
        }
        if (!BackupContents.isOfClient(key)) {
            return backup.transactions().ended(record);
        }
        return Optional.of(new Message.KeyState(
                bucket.equals(key.bucket()) ? key : Key.of(bucket, key.fullName(), partitions),
                record.digest(),
                // Older versions restored strong keys into any bucket, where their ballots block all writes.
                state.register() == null || strong.contains(key.bucket())
                        ? state
                        : new VersionSet(state.context(), state.siblings())));
    }
}
