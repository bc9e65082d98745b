package dev.gramme.runtime.loops;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.controlplane.ControlEffect;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.protocol.table.TableUpkeep;
import dev.gramme.runtime.beans.NotReadyException;
import io.smallrye.mutiny.Uni;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates and deletes tables ({@link TableAgreement}), and runs their periodic maintenance
 * ({@link TableUpkeep}). Both run on the {@link LoopClient} of the {@link BulkDeleteLoop}, because the maintenance
 * starts bulk deletes.
 *
 * <p>Changing a table means changing its bucket's properties. Nodes agree on the change by compare-and-set on a strong
 * key, and then it goes into the catalogue.
 */
public final class TableLoop {
    private static final int RETRY_MILLIS = 100;

    private final LoopClient loop;
    private final ControlLoop control;
    private final LoopEnvironment environment;
    private final TableAgreement.Node node = new ThisNode();
    private final TableUpkeep upkeep;

    TableLoop(
            NodeId self, LoopClient loop, BackgroundDeletes deletes, ControlLoop control, LoopEnvironment environment) {
        this.loop = loop;
        this.control = control;
        this.environment = environment;
        this.upkeep = new TableUpkeep(self, new SecureRandom().nextLong(), node, environment::view, loop, deletes);
    }

    public void startUpkeep() {
        loop.run(() -> upkeep.start(TableUpkeep.DEFAULT_PAUSE_MILLIS));
    }

    /** For a node whose upkeep was not started. */
    public Uni<?> runUpkeepOnce() {
        return LoopRequest.ask(done -> loop.run(() -> upkeep.runOnce(() -> done.accept(true))));
    }

    /**
     * Creates, updates or deletes a table. If {@code change} throws, only this request fails and nothing is changed;
     * any other exception on the loop would stop the node.
     *
     * @param prefix the beginning of the names of the table's buckets
     */
    public Uni<TableAgreement.Outcome> change(String prefix, TableAgreement.Change change) {
        AtomicReference<@Nullable RuntimeException> refusal = new AtomicReference<>();
        TableAgreement.Change guarded = present -> {
            try {
                return change.applyTo(present);
            } catch (RuntimeException e) {
                refusal.set(e);
                return null;
            }
        };
        String id = UUID.randomUUID().toString();
        Uni<TableAgreement.Outcome> outcome = LoopRequest.ask(
                done -> loop.run(new TableAgreement(node, new InternalClient(loop), prefix, id, guarded, done)::begin));
        return outcome.invoke(() -> {
            if (refusal.get() instanceof RuntimeException refused) {
                throw refused;
            }
        });
    }

    private final class ThisNode implements TableAgreement.Node {
        @Override
        public Catalogue catalogue() {
            return environment.buckets();
        }

        /** Checks the properties against the cluster's limits and timestamps them, without storing them. */
        @Override
        public void draft(BucketProperties bucket, BiConsumer<BucketProperties, Optional<Rejection>> then) {
            ask(
                    request -> new ControlEvent.DraftBucket(request, bucket),
                    set -> then.accept(set.properties(), Rejection.fromText(set.error())));
        }

        /** Merges properties on which the nodes have agreed into the catalogue. */
        @Override
        public void learn(List<BucketProperties> buckets, Runnable then) {
            ask(request -> new ControlEvent.LearnBuckets(request, buckets), set -> then.run());
        }

        private void ask(LongFunction<ControlEvent> event, Consumer<ControlEffect.BucketSet> then) {
            try {
                control.changeBuckets(event, set -> loop.run(() -> then.accept(set)));
            } catch (NotReadyException overloaded) {
                loop.after(RETRY_MILLIS, now -> ask(event, then));
            }
        }
    }
}
