package dev.gramme.http;

import dev.gramme.model.request.KeyRange;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.dataplane.background.BackgroundController;
import dev.gramme.protocol.dataplane.background.BackgroundPace;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.loops.BulkDeleteLoop;
import io.quarkus.test.Mock;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs the real background deletes on the fake node. They end with its reset, so none writes into a later test. */
@Mock
@ApplicationScoped
public class MemoryDeletes implements BulkDeletes {
    private final MemoryNode node;
    private final Vertx vertx;
    private final Map<Integer, BulkDeleteLoop> loopsByResets = new ConcurrentHashMap<>();

    MemoryDeletes(MemoryNode node, Vertx vertx) {
        this.node = node;
        this.vertx = vertx;
    }

    private BulkDeleteLoop loop() {
        return loopsByResets.computeIfAbsent(node.resets(), resets -> {
            RequestCoordinator untilReset = (RequestCoordinator) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {RequestCoordinator.class},
                    (proxy, method, arguments) -> node.unlessReset(resets, () -> method.invoke(node, arguments)));
            return new BulkDeleteLoop(
                    node.id(),
                    node.view().ring().partitions(),
                    untilReset,
                    new BackgroundController(BackgroundPace.UNLIMITED).of(BackgroundWork.DELETES),
                    vertx,
                    failure -> {
                        throw new AssertionError("this would stop the node", failure);
                    });
        });
    }

    @Override
    public Uni<DeleteAnswer> begin(String id, KeyRange range, int r) {
        return loop().begin(id, range, r);
    }

    @Override
    public Uni<DeleteAnswer> find(String id) {
        return loop().find(id);
    }

    @Override
    public Uni<DeleteAnswer> findAll(String bucket) {
        return loop().findAll(bucket);
    }

    @Override
    public Uni<DeleteAnswer> cancel(String id) {
        return loop().cancel(id);
    }
}
