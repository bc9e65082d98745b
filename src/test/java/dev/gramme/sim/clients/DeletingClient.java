package dev.gramme.sim.clients;

import dev.gramme.model.request.Actions;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.history.Write;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Carries the requests of background deletes from a process to itself. The history gets their writes like those of all
 * clients, so that all checkers judge them.
 */
public final class DeletingClient implements LocalClient {
    private static final long GRACE_NANOS = 300 * Timeline.MILLI;

    private final SimNode node;
    private final NodeProcess process;
    private final SimCluster cluster;
    private final SortedMap<String, Write> writes;

    /** @param writes by key and idempotency key; all nodes share them, because one may repeat what another one began */
    public DeletingClient(SimNode node, NodeProcess process, SortedMap<String, Write> writes) {
        this.node = node;
        this.process = process;
        this.cluster = node.cluster();
        this.writes = writes;
    }

    private void run(Runnable task) {
        BulkDeleter deleter = cluster.bulkDeleter();
        if (deleter == null || !deleter.isStopped()) {
            node.run(process, task);
        }
    }

    private <T> void answer(BiConsumer<T, Now> then, T outcome) {
        run(() -> then.accept(outcome, node.now()));
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        process.get(command, outcome -> answer(then, outcome));
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        process.list(command, outcome -> {
            if (outcome instanceof ListOutcome.Dots dots && dots.isComplete()) {
                cluster.history().bulkDeletions().stream()
                        .filter(bulk -> !bulk.isBegun())
                        .forEach(BulkDeletion::heardAllMembers);
            }
            answer(then, outcome);
        });
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        cluster.timeline().after(millis * Timeline.MILLI, () -> run(() -> then.accept(node.now())));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        // This process may take over the delete of a table, whose items have checkers of their own.
        if (command.key().bucket().startsWith(TableBuckets.PREFIX)) {
            process.put(command, outcome -> answer(then, outcome));
            return;
        }
        cluster.idempotencyKeys().decided(command);
        String name = command.action().idempotencyKey().text();
        Write write = writes.computeIfAbsent(
                command.key() + " " + name,
                ignored -> cluster.history()
                        .write(
                                name.substring(0, name.indexOf('/')),
                                command.key(),
                                Actions.isDelete(command),
                                cluster.history().pastOf(command),
                                command.options().ttlSeconds()));
        PutCommand named = new PutCommand(
                command.key(),
                command.seen(),
                command.seenTime(),
                Actions.withIdempotencyKey(command.action(), Bytes.utf8(write.name())),
                command.options(),
                command.requestTime(),
                WriteMode.DIRECT);
        long invoked = invokedNanos(command);
        long timeout = command.options().timeoutMillis() * Timeline.MILLI + GRACE_NANOS;
        new ReplyOrTimeout<PutOutcome>(cluster.timeline(), timeout, outcome -> {
                    write.addAttempt(new Write.Attempt(
                            process.node(),
                            cluster.quorums().ofWrite(process.node(), command.options()),
                            false,
                            invoked,
                            cluster.timeline().nowNanos(),
                            node.clock().aheadMillis(),
                            outcome));
                })
                // A paused node answers later than the history waits.
                .run(reply -> process.put(named, outcome -> {
                    reply.accept(outcome);
                    answer(then, outcome);
                }));
    }

    /** Returns when the put was made, or the earlier time that it bears. */
    private long invokedNanos(PutCommand command) {
        long datedMillis = HybridLogicalClock.millis(command.requestTime());
        long ageMillis = datedMillis == 0 ? 0 : Math.max(0, node.now().wallMillis() - datedMillis);
        return Math.max(0, cluster.timeline().nowNanos() - ageMillis * Timeline.MILLI);
    }
}
