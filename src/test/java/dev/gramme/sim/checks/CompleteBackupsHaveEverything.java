package dev.gramme.sim.checks;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.sources.BackupSources;
import dev.gramme.sim.backups.MadeBackup;
import dev.gramme.sim.backups.RestoredBackup;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Holdings;
import dev.gramme.sim.history.Losses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores each backup that is called complete. It must have every write or delete that a majority of its owners had
 * acknowledged before the backup began, or a later state of that key. If no member is missing, that holds for every
 * acknowledged write, unless only nodes had it that the cluster has forgotten. It must also have what any of its
 * sources knew of the buckets, and no bucket of another cluster.
 */
public final class CompleteBackupsHaveEverything extends LiveChecker {
    /**
     * @param ballot at which a strong write was accepted; none for a plain one
     * @param majority the size of the majority of owners that held it; 0 if only fewer did
     */
    private record Acknowledged(
            Key key,
            NodeId coordinator,
            Dot dot,
            Ballot ballot,
            int w,
            int majority,
            long askedNanos,
            long answeredNanos) {}

    private final SimCluster cluster;
    private final SortedMap<Key, List<Acknowledged>> byKey = new TreeMap<>();

    public CompleteBackupsHaveEverything(SimCluster cluster) {
        super(cluster.timeline());
        this.cluster = cluster;
    }

    public void answered(NodeProcess by, PutCommand command, PutOutcome outcome, long askedNanos) {
        Key key = command.key();
        if (!(outcome instanceof PutOutcome.Written written)
                || !cluster.backups().isRunning()
                || !BackupContents.isOfClient(key)
                || key.bucket().equals(Bucket.DROPPED)) {
            return;
        }
        List<SimNode> holders = cluster.nodes().stream()
                .filter(node -> node.stored().state(key).context().covers(written.dot()))
                .toList();
        int partition = cluster.partitionOf(key);
        Ring ring = cluster.rings().settled();
        boolean hasMajorities = Stream.of(
                        ring, by.topology().settled(), by.topology().latest())
                .allMatch(each -> holders.stream()
                                .filter(node -> each.owns(node.id(), partition))
                                .count()
                        >= each.majority());
        Ballot ballot = holders.stream()
                .map(node -> node.stored().state(key))
                .filter(state -> state.siblings().stream()
                        .anyMatch(version -> version.dot().equals(written.dot())))
                .map(state -> Register.of(state).accepted())
                .reduce((one, other) -> one.isAbove(other) ? other : one)
                .orElse(Ballot.NONE);
        boolean isStrong = !ballot.equals(Ballot.NONE);
        int w = isStrong ? ring.majority() : cluster.quorums().leastCopies(by.node(), command.options());
        byKey.computeIfAbsent(key, first -> new ArrayList<>())
                .add(new Acknowledged(
                        key,
                        written.coordinator(),
                        written.dot(),
                        ballot,
                        w,
                        isStrong || hasMajorities ? ring.majority() : 0,
                        askedNanos,
                        nowNanos()));
    }

    /**
     * Returns the writes that only nodes have now which are neither sources nor members. Such a node has left the ring,
     * or its join was cancelled or superseded. A write that a majority of owners had acknowledged is never among them.
     * A backup that can't read a known node does not count as one of all members, so only unknown holders excuse it.
     *
     * @param known the nodes that the named member knows
     */
    public Map<Key, Map<Dot, Excuse>> heldOutside(BackupSources sources, Set<NodeId> known) {
        Map<Key, Map<Dot, Excuse>> excuses = new TreeMap<>();
        byKey.values().stream()
                .flatMap(List::stream)
                .filter(write -> write.majority == 0)
                .forEach(write -> {
                    List<NodeId> holders = holdersOf(write);
                    if (holders.isEmpty()
                            || holders.stream()
                                    .anyMatch(id -> sources.members().contains(id)
                                            || sources.absent().contains(id))) {
                        return;
                    }
                    if (holders.stream().noneMatch(known::contains)) {
                        excuses.computeIfAbsent(write.key, first -> new TreeMap<>())
                                .put(write.dot, Excuse.HELD_BY_UNKNOWN_NODE);
                    }
                });
        return excuses;
    }

    private List<NodeId> holdersOf(Acknowledged write) {
        return cluster.nodes().stream()
                .filter(node ->
                        node.disk().visible().mergedState(write.key).context().covers(write.dot))
                .map(SimNode::id)
                .toList();
    }

    public void check(MadeBackup backup) {
        checkBuckets(backup);
        RestoredBackup restored = new RestoredBackup(backup);
        if (!(restored.outcome() instanceof RestoreOutcome outcome && outcome.isRestored())) {
            addFinding(backup, "can't be restored: " + restored.outcome());
            return;
        }
        byKey.forEach((key, writes) -> {
            VersionSet saved = backup.states().getOrDefault(key, VersionSet.EMPTY);
            checkWrites(backup, writes, saved);
            VersionSet found = restored.state(key);
            // Of a strong key's unordered writes, a restore keeps one.
            boolean isUnordered = found.register() != null && !Register.isProposed(saved);
            if (!isUnordered && !lastingValues(found).equals(lastingValues(saved))) {
                addFinding(backup, "restores " + key + " as " + lastingValues(found) + ", but has " + saved);
            }
        });
    }

    /** Leaves out the late retries of replaced writes, which any merge drops. */
    private static Set<Bytes> lastingValues(VersionSet state) {
        return state.applyPolicy(ConflictPolicy.SIBLINGS).values().stream()
                .map(Version::content)
                .filter(content -> content.expiresMillis() == 0)
                .map(Content::value)
                .collect(Collectors.toSet());
    }

    private void checkWrites(MadeBackup backup, List<Acknowledged> writes, VersionSet saved) {
        Key key = writes.getFirst().key;
        boolean isOfAll = backup.ofAllMembers().get(cluster.partitionOf(key));
        for (Acknowledged write : writes) {
            if (write.answeredNanos < backup.beganNanos() && (isOfAll || write.majority > 0)) {
                boolean isMissing = !has(saved, write);
                if (judges(isMissing ? excuse(backup, write) : null) && isMissing) {
                    addFinding(
                            backup,
                            (isOfAll ? "is of all members, but " : "") + "lacks " + write + ": it has " + saved);
                }
            }
        }
    }

    /** After a purge, the later state is no state, or one without the values that the purged one had replaced. */
    private boolean has(VersionSet saved, Acknowledged write) {
        if (Register.isProposed(saved)
                ? !write.ballot.isAbove(Register.of(saved).accepted())
                : saved.context().covers(write.dot)) {
            return true;
        }
        CausalContext purged = cluster.history().purgedStates().context(write.key);
        if (Bucket.isStrong(write.key)) {
            return saved.values().isEmpty() && !purged.isEmpty();
        }
        return purged.covers(write.dot)
                && saved.values().stream()
                        .noneMatch(value -> value.content().expiresMillis() == 0 && isPurgedWith(value, write));
    }

    private boolean isPurgedWith(Version value, Acknowledged write) {
        return cluster.history()
                .purgedStates()
                .firstCovering(write.key, write.dot)
                .covers(value.dot());
    }

    private @Nullable Excuse excuse(MadeBackup backup, Acknowledged write) {
        if (isOnRemovedNodes(backup, write)) {
            return Excuse.COPIES_LOST;
        }
        if (backup.heldOutside().getOrDefault(write.key, Map.of()).get(write.dot) instanceof Excuse outside) {
            return outside;
        }
        Losses losses = cluster.history().losses();
        if (Bucket.isStrong(write.key) && losses.soundSinceNanos(write.key) > write.askedNanos) {
            return Excuse.COPIES_LOST;
        }
        return losses.excuseForMissing(
                Holdings.withKey(write.key),
                write.majority > 0 ? write.majority : write.w,
                write.askedNanos,
                write.answeredNanos,
                nowNanos());
    }

    /** Nodes that return after a forced removal take sloppy writes until they hear of it, but are no members. */
    private boolean isOnRemovedNodes(MadeBackup backup, Acknowledged write) {
        List<NodeId> unread = cluster.history().losses().removed().stream()
                .filter(node -> !backup.sources().contains(node)
                        || !cluster.rings().settled().members().containsKey(node))
                .toList();
        return unread.contains(write.coordinator) && unread.size() >= (write.majority > 0 ? write.majority : write.w);
    }

    private void checkBuckets(MadeBackup backup) {
        Map<String, Long> times = backup.buckets().inUse().stream()
                .collect(Collectors.toMap(BucketProperties::bucket, BucketProperties::time));
        if (times.containsKey(Bucket.FOREIGN)) {
            addFinding(backup, "has a bucket of another installation");
        }
        for (Catalogue catalogue : backup.catalogues()) {
            for (BucketProperties known : catalogue.list(Catalogue.Kind.ANY)) {
                if (times.getOrDefault(known.bucket(), 0L) < known.time()
                        && !backup.buckets().isRetired(known.bucket())) {
                    addFinding(backup, "lacks the last change of " + known);
                }
            }
        }
    }

    private void addFinding(MadeBackup backup, String what) {
        addFinding("the backup that began at " + History.seconds(backup.beganNanos()) + " " + what);
    }
}
