package dev.gramme.protocol.deletion;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends the requests of background deletes to one node of a {@link MiniCluster}. */
final class MiniClusterClient implements LocalClient {
    final BackgroundDeletes deletes;

    /** Sees each write just before the cluster does. */
    Consumer<PutCommand> beforePut = command -> {};

    private final MiniCluster cluster;
    private final NodeId node;
    private final List<BooleanSupplier> callbacks = new ArrayList<>();

    MiniClusterClient(MiniCluster cluster, NodeId node) {
        this.cluster = cluster;
        this.node = node;
        this.deletes = new BackgroundDeletes(
                node,
                cluster.ring.partitions(),
                DeletionSettings.DEFAULT,
                this,
                new BackgroundController(BackgroundPace.UNLIMITED).of(BackgroundWork.DELETES));
    }

    void pass(int millis) {
        for (int i = 0; i < millis; i += 20) {
            cluster.sleep(20);
            for (BooleanSupplier callback : List.copyOf(callbacks)) {
                if (callback.getAsBoolean()) {
                    callbacks.remove(callback);
                }
            }
        }
    }

    private <T> void await(Supplier<T> outcome, BiConsumer<T, Now> then) {
        callbacks.add(() -> {
            T found = outcome.get();
            if (found != null) {
                then.accept(found, new Now(cluster.nanos(), cluster.wallMillis()));
            }
            return found != null;
        });
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        long request = cluster.send(node, command);
        await(() -> cluster.gets.get(request), then);
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        beforePut.accept(command);
        long request = cluster.send(node, command);
        await(() -> cluster.puts.get(request), then);
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        long request = cluster.send(node, command);
        await(() -> cluster.lists.get(request), then);
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        long dueMillis = cluster.wallMillis() + millis;
        await(() -> cluster.wallMillis() >= dueMillis ? true : null, (isDue, now) -> then.accept(now));
    }
}
