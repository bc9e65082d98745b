package dev.gramme.sim.backups;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.CopyState;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.codec.BackupPage;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks the simulated nodes what a {@link PartitionRead} wants to know, with a pause after each answer. */
final class SimPartitionBackup {
    private final int partition;
    private final Map<NodeId, SimSource> nodes;
    private final Consumer<Runnable> later;
    private final BiConsumer<PartitionRead, Map<Key, VersionSet>> done;
    private final Map<NodeId, PageFences> fences = new TreeMap<>();
    private final SortedMap<Key, VersionSet> hints = new TreeMap<>();

    SimPartitionBackup(
            int partition,
            Map<NodeId, SimSource> nodes,
            Consumer<Runnable> later,
            BiConsumer<PartitionRead, Map<Key, VersionSet>> done) {
        this.partition = partition;
        this.nodes = nodes;
        this.later = later;
        this.done = done;
    }

    void attempt(PartitionRead read) {
        fences.clear();
        hints.clear();
        Queue<NodeId> holders = new ArrayDeque<>(read.members());
        holders.removeIf(member -> !nodes.get(member).hadHints());
        later.accept(() -> readHints(read, holders, null));
    }

    private void readHints(PartitionRead read, Queue<NodeId> holders, @Nullable Key after) {
        if (holders.isEmpty()) {
            readRoots(read);
            return;
        }
        NodeId holder = holders.element();
        BackupPage page = nodes.get(holder).hints(partition, after);
        if (page == null) {
            read.hintsFailed(holder);
        } else {
            noteFences(holder);
            page.keyStates().forEach(hint -> hints.merge(hint.key(), hint.state(), VersionSet::mergeAndRemember));
        }
        Key next = page == null || page.complete()
                ? null
                : page.keyStates().getLast().key();
        if (next == null) {
            holders.remove();
        }
        later.accept(() -> readHints(read, holders, next));
    }

    private void readRoots(PartitionRead read) {
        NodeId owner = read.nextOwner();
        if (owner == null) {
            beginStates(read);
            return;
        }
        if (nodes.get(owner).copy(partition) instanceof CopyState copy) {
            noteFences(owner);
            read.answered(owner, nodes.get(owner).root(partition), copy);
        } else {
            read.failed(owner);
        }
        later.accept(() -> readRoots(read));
    }

    private void beginStates(PartitionRead read) {
        readStates(read, read.ownersToRead().iterator(), new TreeMap<>(hints));
    }

    private void readStates(PartitionRead read, Iterator<NodeId> owners, Map<Key, VersionSet> merged) {
        if (!owners.hasNext()) {
            if (read.nextAttempt(member -> fences.getOrDefault(member, PageFences.NONE))
                    instanceof PartitionRead next) {
                attempt(next);
            } else {
                done.accept(read, merged);
            }
            return;
        }
        NodeId owner = owners.next();
        if (nodes.get(owner).copy(partition) instanceof CopyState copy && !read.hasWorsened(owner, copy)) {
            noteFences(owner);
            nodes.get(owner)
                    .states(partition)
                    .forEach((key, state) -> merged.merge(key, state, VersionSet::mergeAndRemember));
            later.accept(() -> readStates(read, owners, merged));
        } else {
            read.failed(owner);
            later.accept(() -> beginStates(read));
        }
    }

    private void noteFences(NodeId member) {
        fences.merge(member, nodes.get(member).fences(partition), PageFences::with);
    }
}
