package dev.gramme.sim.tables;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.controlplane.ControlEvent;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Connects the changes and the upkeep of tables to the planes of a process. */
public class TablesOfProcess implements TableAgreement.Node, LocalClient {
    private final SimNode node;
    private final NodeProcess process;

    public TablesOfProcess(SimCluster cluster, NodeProcess process) {
        this.node = cluster.node(process.node());
        this.process = process;
    }

    public void change(String table, String id, TableAgreement.Change change, Consumer<TableAgreement.Outcome> done) {
        LocalClient client = node.cluster().tampering().tables(this);
        new TableAgreement(this, new InternalClient(client), TableBuckets.prefix(table), id, change, done).begin();
    }

    /** Like the front end, this acknowledges a change only once the members that answer have heard of it. */
    void changeAndAnnounce(
            String table, String id, TableAgreement.Change change, Consumer<TableAgreement.Agreed> ifAcknowledged) {
        change(table, id, change, outcome -> {
            if (outcome instanceof TableAgreement.Agreed agreed) {
                process.compareWithAll(compared -> ifAcknowledged.accept(agreed));
            }
        });
    }

    @Override
    public Catalogue catalogue() {
        return Catalogue.of(node.buckets());
    }

    @Override
    public void draft(BucketProperties bucket, BiConsumer<BucketProperties, Optional<Rejection>> then) {
        process.changeBuckets(
                request -> new ControlEvent.DraftBucket(request, bucket),
                set -> then.accept(set.properties(), Rejection.fromText(set.error())));
    }

    @Override
    public void learn(List<BucketProperties> buckets, Runnable then) {
        process.changeBuckets(request -> new ControlEvent.LearnBuckets(request, buckets), set -> then.run());
    }

    @Override
    public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
        process.get(command, outcome -> then.accept(outcome, node.now()));
    }

    @Override
    public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
        process.put(command, outcome -> then.accept(outcome, node.now()));
    }

    @Override
    public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
        process.list(command, outcome -> then.accept(outcome, node.now()));
    }

    @Override
    public void after(int millis, Consumer<Now> then) {
        node.cluster()
                .timeline()
                .after(millis * Timeline.MILLI, () -> node.run(process, () -> then.accept(node.now())));
    }
}
