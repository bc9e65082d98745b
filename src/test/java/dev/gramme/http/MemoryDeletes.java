package dev.gramme.http;

import dev.gramme.model.request.KeyRange;
import dev.gramme.protocol.core.BackgroundWork;
import dev.gramme.protocol.deletion.DeleteAnswer;
import dev.gramme.protocol.node.background.BackgroundController;
import dev.gramme.protocol.node.background.BackgroundPace;
import dev.gramme.runtime.beans.BulkDeletes;
import dev.gramme.runtime.loops.BulkDeleteLoop;
import io.quarkus.test.Mock;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;

/** Runs the real background deletes on the fake node. */
@Mock
@ApplicationScoped
public class MemoryDeletes implements BulkDeletes {
    private final BulkDeleteLoop loop;

    MemoryDeletes(MemoryNode node, Vertx vertx) {
        int partitions = node.view().ring().partitions();
        loop = new BulkDeleteLoop(
                node.id(),
                partitions,
                node,
                new BackgroundController(BackgroundPace.UNLIMITED).of(BackgroundWork.DELETES),
                vertx);
    }

    @Override
    public Uni<DeleteAnswer> begin(String id, KeyRange range, int r) {
        return loop.begin(id, range, r);
    }

    @Override
    public Uni<DeleteAnswer> find(String id) {
        return loop.find(id);
    }

    @Override
    public Uni<DeleteAnswer> findAll(String bucket) {
        return loop.findAll(bucket);
    }

    @Override
    public Uni<DeleteAnswer> cancel(String id) {
        return loop.cancel(id);
    }
}
