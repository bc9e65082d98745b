package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All nodes end with the same catalogue. Each property of a bucket has the value of the last acknowledged request that
 * named it, or of a later one that a node has applied. A table has all its acknowledged changes until somebody deletes
 * it, and is gone once that is acknowledged. Nodes send each other only a small part of the catalogue for each change.
 */
public final class CatalogueKeepsChanges {
    /** @param isUnwritten whether the node's disk had no byte left, so that it may act but is not acknowledged */
    private record Setting(
            NodeId node,
            BucketProperties asked,
            BucketProperty<?> named,
            long time,
            long atNanos,
            boolean isUnwritten) {}

    private record Applied(String bucket, BucketProperty<?> named, Object value, long time) {}

    private final List<Applied> applied = new ArrayList<>();
    private final List<Setting> settings = new ArrayList<>();
    private final List<TableAgreement.Agreed> tableChanges = new ArrayList<>();

    /** The definitions of the tables that a client has tried to delete. */
    private final Set<String> mayBeDeleted = new HashSet<>();

    private int bucketsBefore;
    private long messages;
    private long sentBuckets;

    /** @param buckets how many all nodes know already */
    public void beginCounting(int buckets) {
        bucketsBefore = buckets;
        messages = 0;
        sentBuckets = 0;
    }

    public void sent(Message.CataloguePage table) {
        messages++;
        sentBuckets += table.buckets().size();
    }

    /** A node gossips a change while it writes it, so the change may last even if the node stops before it answers. */
    public void applied(BucketProperties asked, BucketProperty<?> named, long time) {
        applied.add(new Applied(asked.bucket(), named, valueOf(named, asked), time));
    }

    public void set(
            NodeId node,
            BucketProperties asked,
            BucketProperty<?> named,
            long time,
            long atNanos,
            boolean isUnwritten) {
        settings.add(new Setting(node, asked, named, time, atNanos, isUnwritten));
    }

    public void mayDelete(BucketProperties table) {
        mayBeDeleted.add(textOf(table));
    }

    public void agreed(TableAgreement.Agreed change) {
        tableChanges.add(change);
    }

    /** @param catalogues of all nodes, after the faults */
    public List<String> findings(List<Catalogue> catalogues, History history) {
        List<String> findings = new ArrayList<>();
        Catalogue all = catalogues.getFirst();
        if (!catalogues.stream().allMatch(all::equals)) {
            findings.add("the nodes have different catalogues");
        }

        if (sentBuckets > messages * bucketsBefore / 10) {
            findings.add(messages + " messages have carried " + sentBuckets + " buckets");
        }
        for (Setting setting : settings) {
            if (setting.isUnwritten()) {
                continue;
            }
            // A property is acknowledged by the one node that was asked.
            Excuse excuse = history.losses().excuseForDisk(setting.node(), setting.atNanos());
            judge(violation(setting, all), excuse, history).ifPresent(findings::add);
        }
        for (TableAgreement.Agreed change : tableChanges) {
            String bucket = Objects.requireNonNull(change.after()).bucket();
            judge(violation(change, all), history.losses().excuseForTable(bucket), history)
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private Optional<String> judge(Optional<String> violation, @Nullable Excuse excuse, History history) {
        return history.tally().judges(getClass(), violation.isEmpty() ? null : excuse) ? violation : Optional.empty();
    }

    private Optional<String> violation(Setting setting, Catalogue all) {
        String bucket = setting.asked().bucket();
        Object found = valueOf(
                setting.named(),
                all.getOrDefault(bucket, BucketProperties.builder(bucket).build()));
        if (applied.stream()
                .filter(other -> other.bucket().equals(bucket) && other.named() == setting.named())
                .noneMatch(
                        other -> other.time() >= setting.time() && other.value().equals(found))) {
            return Optional.of(setting + " is undone: the bucket has " + found);
        }
        return Optional.empty();
    }

    private static Object valueOf(BucketProperty<?> property, BucketProperties bucket) {
        return property.equals(BucketProperty.INDEXES)
                ? bucket.indexes().all().stream().map(Index::name).toList()
                : property.of(bucket);
    }

    private Optional<String> violation(TableAgreement.Agreed change, Catalogue all) {
        BucketProperties after = Objects.requireNonNull(change.after());
        List<BucketProperties> inUse = TableBuckets.inUse(TableBuckets.prefixOf(after.bucket()), all);
        String shown = inUse.isEmpty() ? "" : textOf(inUse.getLast());
        if (after.isRetired()) {
            if (inUse.stream().anyMatch(table -> table.bucket().equals(after.bucket()))) {
                return Optional.of("the deleted table " + textOf(change.before()) + " is there: " + inUse);
            }
        } else if (!shown.startsWith(textOf(after))
                && mayBeDeleted.stream().noneMatch(text -> text.startsWith(textOf(after)))) {
            return Optional.of("nobody has deleted the table " + textOf(after) + ", but clients see '" + shown + "'");
        }
        return Optional.empty();
    }

    private static String textOf(@Nullable BucketProperties table) {
        return Objects.requireNonNull(Objects.requireNonNull(table).table()).text();
    }
}
