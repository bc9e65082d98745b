package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.core.Event;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All nodes end with the same catalogue. A property of a bucket is on a disk when it is acknowledged, and ends with the
 * value of that request or of a later one that named it. A table has all its acknowledged changes until somebody
 * deletes it, and is gone once that is acknowledged. Nodes send each other only a small part of the catalogue for each
 * change.
 */
public final class CatalogueKeepsChanges {
    private record Request(NodeProcess process, long number) {}

    private record Asked(BucketProperties properties, BucketProperty<?> named, long atNanos) {}

    private record Setting(BucketProperties asked, BucketProperty<?> named, long time) {}

    /**
     * @param keeper the node that was asked, or else the member that has confirmed the setting to it
     * @param sinceNanos the earliest time from which the keeper must keep it
     */
    private record Acknowledged(Setting setting, NodeId keeper, long sinceNanos, boolean wasOnDisk) {}

    private final Map<Request, Asked> unanswered = new HashMap<>();

    /** All that have taken effect, whether or not they were acknowledged. */
    private final List<Setting> settings = new ArrayList<>();

    private final List<Acknowledged> acknowledged = new ArrayList<>();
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

    public void asked(
            NodeProcess process, long request, BucketProperties asked, BucketProperty<?> named, long atNanos) {
        unanswered.put(new Request(process, request), new Asked(asked, named, atNanos));
    }

    /** A control plane has handled an event, and its effects were carried out. */
    public void handled(SimCluster cluster, NodeProcess process, Event event, List<Effect> effects) {
        if (event instanceof ControlEvent.SetBucket set
                && unanswered.get(new Request(process, set.request())) instanceof Asked asked
                && cluster.node(process.node()).buckets().get(set.properties().bucket())
                        instanceof BucketProperties used
                && valueOf(asked.named(), used).equals(valueOf(asked.named(), asked.properties()))) {
            settings.add(new Setting(asked.properties(), asked.named(), used.timeOf(asked.named())));
        }
        for (Effect effect : effects) {
            if (effect instanceof ControlEffect.BucketSet answer
                    && unanswered.remove(new Request(process, answer.request())) instanceof Asked asked
                    && answer.isAccepted()) {
                NodeId keeper = event instanceof ControlEvent.Received received ? received.from() : process.node();
                acknowledged(cluster, process.node(), keeper, asked, answer.properties());
            }
        }
    }

    private void acknowledged(SimCluster cluster, NodeId node, NodeId keeper, Asked asked, BucketProperties result) {
        Setting setting = new Setting(asked.properties(), asked.named(), result.timeOf(asked.named()));
        boolean isOnDisk =
                cluster.node(keeper).catalogueFile().durable().get(result.bucket()) instanceof BucketProperties saved
                        && saved.timeOf(setting.named()) >= setting.time();
        boolean isConfirmed = !keeper.equals(node);
        acknowledged.add(new Acknowledged(
                setting,
                keeper,
                isConfirmed ? asked.atNanos() : cluster.timeline().nowNanos(),
                isOnDisk));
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
        for (Acknowledged change : acknowledged) {
            Excuse excuse = history.losses().excuseForDisk(change.keeper(), change.sinceNanos());
            Optional<String> violation = change.wasOnDisk()
                    ? violation(change.setting(), all)
                    : Optional.of(change.setting() + " was acknowledged before " + change.keeper() + " had saved it");
            judge(violation, excuse, history).ifPresent(findings::add);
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
        if (settings.stream()
                .filter(other -> other.asked().bucket().equals(bucket) && other.named() == setting.named())
                .noneMatch(other -> other.time() >= setting.time()
                        && valueOf(other.named(), other.asked()).equals(found))) {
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
