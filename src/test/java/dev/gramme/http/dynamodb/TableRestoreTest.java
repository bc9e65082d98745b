package dev.gramme.http.dynamodb;

import static dev.gramme.http.dynamodb.DynamoDbServer.await;
import static dev.gramme.http.dynamodb.DynamoDbServer.eventually;
import static dev.gramme.http.dynamodb.TableSpec.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.catalogue.TableChanges;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.table.Table;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.KnownBuckets;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.InProcessNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tables are backed up, and restored by the steps of {@code gramme restore} into the same or another cluster. */
@Tag("slow")
class TableRestoreTest {
    private static final int PARTITIONS = 8;
    private static final String ANN = "{id:{S:'ann'}, day:{N:'1'}, city:{S:'Rome'}}";

    @RegisterExtension
    static final DynamoDbServer source = new DynamoDbServer().with("partitions", Integer.toString(PARTITIONS));

    @RegisterExtension
    static final DynamoDbServer other = new DynamoDbServer().with("partitions", "5");

    private final List<Message.KeyState> records = new ArrayList<>();
    private BackupContents contents;

    private static TableSpec spec(String name, TableKind kind) {
        return table(name, "id:S", "day:N").kind(kind).global("byCity", "{ProjectionType:'ALL'}", "city:S");
    }

    /** The name of a table's bucket has the minute of its creation, or the minute after that of its predecessor. */
    private static void useUpBucketNames(DynamoDbServer cluster, String name) {
        for (int i = 0; i < 3; i++) {
            cluster.create(table(name, "id:S"));
            cluster.send("DeleteTable", "{TableName:'%s'}", name).isOk();
        }
    }

    private void backUp() {
        contents = new BackupContents(source.node().buckets().catalogue().list(Catalogue.Kind.USED));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            BackupRequest request = new BackupRequest(partition, BackupSection.STATES, null);
            BackupPage page = await(source.node().backups().read(request)).page();
            assertThat(page.complete()).isTrue();
            records.addAll(BackupPage.decode(page.encode()).keyStates());
        }
        records.forEach(contents::add);
        records.forEach(record -> contents.transactions().compare(record, true));
    }

    private RestorePlan plan(DynamoDbServer target, boolean returnsDeleted) {
        KnownBuckets known = new KnownBuckets(target.node().buckets().all().values(), bucket -> false);
        return new RestorePlan(contents, known, List.of(), returnsDeleted);
    }

    private void restore(DynamoDbServer target, boolean returnsDeleted) {
        RestorePlan plan = plan(target, returnsDeleted);
        assertThat(plan.differences()).isEmpty();
        plan.changes().forEach(bucket -> restoreTable(target.node(), bucket));
        send(target, plan.route(records, PARTITIONS));
    }

    private static void restoreTable(InProcessNode node, BucketProperties bucket) {
        Table table = Table.parse(bucket.bucket(), bucket.table().text());
        await(TableChanges.restore(node.buckets(), node.accessKeys(), bucket.bucket(), table));
    }

    private static void send(DynamoDbServer target, List<Message.KeyState> page) {
        for (boolean isCheck : List.of(false, true)) {
            RestoreOptions options = new RestoreOptions(PurgeFence.HIGHEST, target != source, isCheck);
            assertThat(await(target.node().backups().restore(options, page))).matches(RestoreOutcome::isRestored);
        }
    }

    private static void assertLiveInRome(DynamoDbServer cluster, String name, String... ids) {
        eventually(() -> assertThat(cluster.send(
                                "Query",
                                "{TableName:'%s', IndexName:'byCity', KeyConditionExpression:'city = :city',"
                                        + " ExpressionAttributeValues:{':city':{S:'Rome'}}}",
                                name)
                        .isOk()
                        .column("id"))
                .containsExactlyInAnyOrder(ids));
    }

    private static Answer getAnn(DynamoDbServer cluster, String name) {
        return cluster.get(name, "{id:{S:'ann'}, day:{N:'1'}}");
    }

    @ParameterizedTest
    @EnumSource
    void a_missing_table_is_created_with_its_items_and_indexes(TableKind kind) {
        String name = "missing" + kind;
        source.create(spec(name, kind));
        source.put(name, ANN);
        backUp();

        restore(other, false);

        getAnn(other, name).is("{Item:" + ANN + "}");
        assertLiveInRome(other, name, "ann");
        other.send("CreateTable", spec(name, kind).json()).isRefused("ResourceInUseException");
        assertThat(plan(other, false).changes()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void a_table_that_was_created_first_gets_the_items_and_keeps_later_writes(TableKind kind) {
        String name = "first" + kind;
        useUpBucketNames(source, name);
        source.create(spec(name, kind));
        source.put(name, ANN, ANN.replace("ann", "bob"));
        backUp();
        other.create(spec(name, kind));
        other.put(name, ANN.replace("ann", "bob").replace("Rome", "Oslo"), ANN.replace("ann", "eve"));
        other.send(
                        "UpdateItem",
                        "{TableName:'%s', Key:{id:{S:'ann'}, day:{N:'1'}}, UpdateExpression:'REMOVE city',"
                                + " ConditionExpression:'attribute_exists(id)'}",
                        name)
                .isRefused("ConditionalCheckFailedException");

        restore(other, false);

        getAnn(other, name).is("{Item:" + ANN + "}");
        assertLiveInRome(other, name, "ann", "eve");
    }

    @Test
    void the_agreements_in_a_backup_change_no_table() {
        other.create(table("agreed", "id:S"));
        source.create(table("agreed", "id:S"));
        source.send("DeleteTable", "{TableName:'agreed'}").isOk();
        backUp();
        records.removeIf(record -> !record.key().bucket().equals(Catalogue.AGREEMENTS));
        assertThat(records).isNotEmpty();

        send(other, records);
        other.runUpkeep();

        other.send("DescribeTable", "{TableName:'agreed'}").isOk();
    }

    @Test
    void a_table_with_another_key_makes_room_although_its_bucket_is_the_later_one() {
        source.create(spec("reshaped", TableKind.ALWAYS_WRITABLE));
        source.put("reshaped", ANN);
        backUp();
        useUpBucketNames(other, "reshaped");
        other.create(table("reshaped", "id:S"));
        assertThat(plan(other, false).differences()).singleElement().asString().contains("Delete it in the cluster");

        other.send("DeleteTable", "{TableName:'reshaped'}").isOk();
        restore(other, false);
        other.runUpkeep();

        getAnn(other, "reshaped").is("{Item:" + ANN + "}");
    }

    @ParameterizedTest
    @EnumSource
    void a_deleted_table_gets_its_items_back_only_when_it_is_created_again(TableKind kind) {
        String name = "deleted" + kind;
        source.create(spec(name, kind));
        source.put(name, ANN);
        BucketProperties backedUp = source.stored(name).bucket();
        backUp();
        source.send("DeleteTable", "{TableName:'%s'}", name).isOk();

        restore(source, false);
        assertThatThrownBy(() -> restoreTable(source.node(), backedUp)).isInstanceOf(ProblemException.class);
        getAnn(source, name).isRefused("ResourceNotFoundException");

        source.create(spec(name, kind));
        restore(source, false);
        getAnn(source, name).is("{}");

        restore(source, true);
        source.runUpkeep();
        getAnn(source, name).is("{Item:" + ANN + "}");
    }

    @Test
    void a_client_request_token_acts_once_across_a_restore() {
        String request = "{ClientRequestToken:'t', TransactItems:[{Update:{TableName:'counted', Key:{id:{S:'all'}},"
                + " UpdateExpression:'ADD n :one', ExpressionAttributeValues:{':one':{N:'1'}}}}]}";
        useUpBucketNames(source, "counted");
        source.create(table("counted", "id:S"));
        other.create(table("counted", "id:S"));
        source.send("TransactWriteItems", request).isOk();
        backUp();

        for (DynamoDbServer target : List.of(source, other)) {
            restore(target, false);
            target.send("TransactWriteItems", request).isOk();
            target.get("counted", "{id:{S:'all'}}").has("/Item/n", "{N:'1'}");
        }
    }
}
