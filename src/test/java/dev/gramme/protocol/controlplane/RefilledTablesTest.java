package dev.gramme.protocol.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.core.RequestOrigin;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An item reaches the bucket of a deleted table after the background delete has passed its key. */
class RefilledTablesTest {
    private static final BucketProperties RETIRED = BucketProperties.builder(TableBuckets.prefix("orders") + "000001w")
            .table(TableDefinition.DELETED_WITH_ITEMS)
            .time(10)
            .build();
    private static final BucketProperties EMPTIED = TableAgreement.emptied(RETIRED);
    private static final ControlEvent FOUND = new ControlEvent.DeletedItemsFound(RETIRED.bucket());

    private final ControlCluster cluster = new ControlCluster(3, 1);

    private void learn(BucketProperties bucket) {
        cluster.at(1).handle(new ControlEvent.LearnBuckets(1, List.of(bucket)));
        cluster.run(1_000);
    }

    private void assertThatAnotherDeleteIsDue() {
        BucketProperties known = cluster.at(2).published.get(RETIRED.bucket());
        assertThat(known.table()).isEqualTo(TableDefinition.DELETED_WITH_ITEMS);
        assertThat(TableBuckets.idOfEmptying(known)).isNotEqualTo(TableBuckets.idOfEmptying(RETIRED));
    }

    @BeforeEach
    void the_cluster_runs() {
        cluster.startAll();
        cluster.run(3_000);
    }

    @Test
    void an_owner_reports_a_late_hint() {
        MiniCluster planes = new MiniCluster(4, 3);
        Key item = Key.of(RETIRED.bucket(), "o1");
        NodeId owner = planes.owners(item).getFirst();
        planes.bucket(EMPTIED);
        VersionSet state = Register.alone(new Version(new Dot(7, 1), 5, Content.value(Bytes.utf8("x"), "text/plain")));
        long id = (long) RequestOrigin.BACKGROUND.ordinal() << 44;

        planes.deliver(planes.nonOwner(item), owner, new Message.ReplicaPut(id, item, state, null, PurgeFence.NONE));

        assertThat(planes.reports(owner, ControlEvent.DeletedItemsFound.class))
                .containsExactly((ControlEvent.DeletedItemsFound) FOUND);
    }

    @Test
    void an_emptied_table_is_emptied_again() {
        learn(EMPTIED);

        cluster.at(1).handle(FOUND);
        cluster.run(1_000);

        assertThatAnotherDeleteIsDue();
    }

    @Test
    void a_delete_that_is_in_progress_is_followed_by_another() {
        learn(RETIRED);

        cluster.at(1).handle(FOUND);
        learn(EMPTIED);

        assertThatAnotherDeleteIsDue();
    }
}
