package dev.gramme.sim.backups;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.PageFences;
import dev.gramme.protocol.backup.sources.PartitionRead;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One attempt to back up a partition. It asks the nodes what its {@link PartitionRead} wants to know. */
final class SimPartitionBackup {
    private final SimBackup backup;
    private final int partition;
    private final PartitionRead read;
    private final SimChain previous;
    private final Map<NodeId, PageFences> fences = new TreeMap<>();
    private final List<Message.KeyState> hints = new ArrayList<>();

    SimPartitionBackup(SimBackup backup, int partition, PartitionRead read, SimChain previous) {
        this.backup = backup;
        this.partition = partition;
        this.read = read;
        this.previous = previous;
    }

    void begin() {
        inTurn(
                read.members().stream().filter(backup::mayHaveHints).iterator(),
                (member, next) -> readHints(member, null, next),
                this::readRoots);
    }

    /** Runs an asynchronous step for one item after the other. */
    static <T> void inTurn(Iterator<T> items, BiConsumer<T, Runnable> step, Runnable done) {
        if (items.hasNext()) {
            step.accept(items.next(), () -> inTurn(items, step, done));
        } else {
            done.run();
        }
    }

    private void readHints(NodeId member, @Nullable Key after, Runnable done) {
        ask(member, new BackupRequest(partition, BackupSection.HINTS, after), reply -> {
            if (reply == null) {
                read.hintsFailed(member);
                done.run();
                return;
            }
            // No simulation fills a page of hints, so the first one is cut short.
            List<Message.KeyState> all = reply.page().keyStates();
            BackupPage page = backup.cluster()
                    .tampering()
                    .hintPage(
                            after == null && all.size() > 1
                                    ? new BackupPage(true, all.subList(0, 1), false)
                                    : reply.page());
            hints.addAll(page.keyStates());
            if (page.complete()) {
                done.run();
            } else {
                readHints(member, page.keyStates().getLast().key(), done);
            }
        });
    }

    private void readRoots() {
        if (read.nextOwner() instanceof NodeId owner) {
            readRoot(owner);
        } else if (hints.isEmpty() && read.roots().equals(List.of(previous.root()))) {
            finish(previous);
        } else {
            readChanges();
        }
    }

    /** Each request builds some more of a tree that is not ready. */
    private void readRoot(NodeId owner) {
        ask(owner, new BackupRequest(partition, BackupSection.ROOT, null), reply -> {
            if (reply == null) {
                read.failed(owner);
                readRoots();
            } else if (reply.root() instanceof Long root) {
                read.answered(owner, root, reply.condition());
                readRoots();
            } else {
                readRoot(owner);
            }
        });
    }

    private void readChanges() {
        List<NodeId> owners = read.ownersToRead();
        if (owners.isEmpty()) {
            finish(SimChain.EMPTY);
        } else {
            new SimIncrement(backup.cluster(), partition, previous, owners, hints, this::askOwner)
                    .fetch(backup.dice(), this::finish);
        }
    }

    /** If the owner fails, the increment begins again without it. */
    private void askOwner(NodeId owner, BackupRequest request, Consumer<BackupReply> then) {
        ask(owner, request, reply -> {
            if (reply == null || read.hasWorsened(owner, reply.condition())) {
                read.failed(owner);
                readChanges();
            } else {
                then.accept(reply);
            }
        });
    }

    private void ask(NodeId member, BackupRequest request, Consumer<@Nullable BackupReply> then) {
        backup.ask(member, request, reply -> {
            if (reply != null) {
                fences.merge(
                        member, new PageFences(reply.fence(), reply.purgedFence(), reply.dated()), PageFences::with);
            }
            then.accept(reply);
        });
    }

    private void finish(SimChain chain) {
        if (read.nextAttempt(member -> fences.getOrDefault(member, PageFences.NONE)) instanceof PartitionRead next) {
            new SimPartitionBackup(backup, partition, next, previous).begin();
        } else {
            PageFences all = fences.values().stream().reduce(PageFences.NONE, PageFences::with);
            backup.ended(partition, new SimBackup.Partition(read, chain, all));
        }
    }
}
