package dev.gramme.sim.cluster;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.KeyLock;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.snapshot.SnapshotReply;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.coordinator.Wait;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.dataplane.DataEvent;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.Explanation;
import dev.gramme.protocol.erasure.StepProgress;
import dev.gramme.protocol.message.Message;
import dev.gramme.sim.history.Bucket;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests of clients and operators that one process has not answered yet. */
final class ClientRequests {
    private final NodeProcess process;
    private final SimCluster cluster;
    private final PendingRequests<PutOutcome> puts = new PendingRequests<>();
    private final PendingRequests<GetOutcome> gets = new PendingRequests<>();
    private final PendingRequests<ListOutcome> lists = new PendingRequests<>();
    private final PendingRequests<Explanation> explanations = new PendingRequests<>();
    private final PendingRequests<ClusterCommandOutcome> commands = new PendingRequests<>();
    private final PendingRequests<BackupReply> backups = new PendingRequests<>();
    private final PendingRequests<SnapshotReply> snapshots = new PendingRequests<>();
    private final PendingRequests<RestoreOutcome> restores = new PendingRequests<>();
    private final PendingRequests<StepProgress> erasures = new PendingRequests<>();
    /**
     * Idempotency keys of the puts that other nodes coordinate. Those nodes must answer them before they report that
     * they have caught up.
     */
    private final SortedSet<Bytes> forwarded = new TreeSet<>();

    private final SortedMap<Long, PutCommand> putCommands = new TreeMap<>();

    private long lastId;

    ClientRequests(NodeProcess process, SimCluster cluster) {
        this.cluster = cluster;
        this.process = process;
    }

    long put(int loop, Consumer<PutOutcome> requester) {
        puts.add(++lastId, loop, requester);
        return lastId;
    }

    long get(int loop, Consumer<GetOutcome> requester) {
        gets.add(++lastId, loop, requester);
        return lastId;
    }

    long list(int loop, Consumer<ListOutcome> requester) {
        lists.add(++lastId, loop, requester);
        return lastId;
    }

    long explain(int loop, Consumer<Explanation> requester) {
        explanations.add(++lastId, loop, requester);
        return lastId;
    }

    long administer(Consumer<ClusterCommandOutcome> requester) {
        commands.add(++lastId, NodeProcess.CONTROL, requester);
        return lastId;
    }

    long snapshot(int loop, Consumer<SnapshotReply> requester) {
        snapshots.add(++lastId, loop, requester);
        return lastId;
    }

    long backUp(int loop, Consumer<BackupReply> requester) {
        backups.add(++lastId, loop, requester);
        return lastId;
    }

    long restore(int loop, Consumer<RestoreOutcome> requester) {
        restores.add(++lastId, loop, requester);
        return lastId;
    }

    long erase(int loop, Consumer<StepProgress> requester) {
        erasures.add(++lastId, loop, requester);
        return lastId;
    }

    /** Records that a loop handles this event now, and the epoch of the loop's topology. */
    void recordHandling(DataEvent event, long epoch) {
        if (event instanceof DataEvent.Put put) {
            if (!isStrongRead(put.command())) {
                puts.recordStart(put.request(), epoch);
            }
            putCommands.put(put.request(), put.command());
        } else if (event instanceof DataEvent.PutTogether batch) {
            batch.puts().forEach(put -> recordHandling(put, epoch));
        } else if (event instanceof DataEvent.Get get
                && !Bucket.isStrong(get.command().key())) {
            // A read of a strong key may begin again under a newer topology, here or at its proposer.
            gets.recordStart(get.request(), epoch);
        } else if (event instanceof DataEvent.ListPage list
                && !(list.command() instanceof ListCommand.ExpiredItems)
                && !(list.command() instanceof ListCommand.DueTables)) {
            // A search for expired items reads only this node's disk, and counts no owners.
            lists.recordStart(list.request(), epoch);
        }
    }

    /**
     * Whether the put only reads the unsent changes of a strong key. Like a get of that key, it first compares the
     * owners' states. If that fails, it discards their answers and begins a round under the current topology.
     */
    private static boolean isStrongRead(PutCommand command) {
        return command.action() instanceof Action.Trim trim && trim.last() == null;
    }

    /**
     * Records what a loop has done about an event. A change of a document that has written nothing yet may wait to
     * share the next version. It chooses its owners only then, so the topology at its arrival does not matter.
     */
    void recordEffects(DataEvent event, List<DataEffect> effects) {
        if (event instanceof DataEvent.Put put
                && put.command().action() instanceof Action.Patch
                && effects.stream().noneMatch(DataEffect.Persist.class::isInstance)) {
            puts.recordWaiting(put.request());
        }
        // Messages about records may come last, after the report that the loop has caught up because it has handed
        // these very puts on. So record them before any effect is carried out.
        for (DataEffect effect : effects) {
            if (effect instanceof DataEffect.Send send) {
                EffectRunner.partsOf(send.message()).forEach(this::recordForwarded);
            }
        }
    }

    /**
     * Finds the strong writes for which the loop has no proposer, and which it has paused until a ring change ends.
     * They take part in no round, and any later one asks the owners of this topology or of a newer one.
     */
    void recordPauses(int loop, long epoch, DataPlane plane) {
        Set<Key> paused = new HashSet<>();
        plane.describeWaits(new Wait.Observer() {
            @Override
            public void waits(Key key, Wait wait) {
                if (wait.equals(Wait.OTHER)) {
                    paused.add(key);
                }
            }

            @Override
            public @Nullable KeyLock knownLock(Key key) {
                return null;
            }
        });
        puts.recordRestart(loop, epoch, put -> paused.contains(commandOf(put).key()));
    }

    private PutCommand commandOf(long put) {
        return Objects.requireNonNull(putCommands.get(put));
    }

    private void recordForwarded(Message message) {
        if (message instanceof Message.CoordinatePut put && put.command() instanceof PutCommand command) {
            forwarded.add(command.action().idempotencyKey());
        }
    }

    void answer(DataEffect.Answer done) {
        long request = done.request();
        putCommands.remove(request);
        switch (done.outcome()) {
            case PutOutcome put -> answer(done, puts.remove(request), put);
            case GetOutcome get -> answer(done, gets.remove(request), get);
            case ListOutcome list -> answer(done, lists.remove(request), list);
            case Explanation explanation -> answer(done, explanations.remove(request), explanation);
            case BackupReply reply -> answer(done, backups.remove(request), reply);
            case SnapshotReply reply -> answer(done, snapshots.remove(request), reply);
            case RestoreOutcome restore -> answer(done, restores.remove(request), restore);
            case StepProgress progress -> answer(done, erasures.remove(request), progress);
            default -> throw new IllegalStateException("no request has such an outcome: " + done);
        }
    }

    void answer(ControlEffect.Administered done) {
        answer(done, commands.remove(done.request()), done.answer());
    }

    private <T> void answer(Effect done, @Nullable Consumer<T> requester, T outcome) {
        cluster.trace()
                .note(cluster.timeline().nowNanos(), process.node().hashCode(), () -> process.node() + " " + done);
        if (requester == null) {
            throw new IllegalStateException(process.node() + " answers a request that has no requester: " + done);
        }
        requester.accept(outcome);
    }

    int unanswered() {
        return puts.count()
                + gets.count()
                + lists.count()
                + explanations.count()
                + commands.count()
                + backups.count()
                + snapshots.count()
                + restores.count()
                + erasures.count();
    }

    /** Returns whether a loop coordinates an unanswered request that began under an older topology. */
    boolean hasOlderThan(int loop, long epoch) {
        return puts.hasOlderThan(
                        loop,
                        epoch,
                        put -> !forwarded.contains(commandOf(put).action().idempotencyKey()))
                || gets.hasOlderThan(loop, epoch, get -> true)
                || lists.hasOlderThan(loop, epoch, list -> true);
    }
}
