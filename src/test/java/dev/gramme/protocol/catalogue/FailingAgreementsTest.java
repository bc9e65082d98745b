package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.core.client.FaultyClient;
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.StrongKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The catalogue gets a change of a table only after its strong key has certainly taken it. */
class FailingAgreementsTest implements TableAgreement.Node {
    private static final String PREFIX = TableBuckets.prefix("orders");
    private static final Key KEY = Key.of(Catalogue.AGREEMENTS, PREFIX);
    private static final BucketProperties TABLE = table("000001s");

    private final StrongKeys keys = new StrongKeys();
    private final FaultyClient client = new FaultyClient(keys);
    private final List<TableAgreement.Outcome> outcomes = new ArrayList<>();
    private Catalogue catalogue = Catalogue.EMPTY;
    private Optional<Rejection> rejection = Optional.empty();

    @ParameterizedTest
    @CsvSource({"REFUSED, false, false", "LOST, true, false", "ANSWER_LOST, true, true"})
    void a_failed_write_is_settled_by_the_next_read(FaultyClient.Mishap mishap, boolean mayHaveActed, boolean exists) {
        client.mishap = mishap;
        client.fails = PutCommand.class::isInstance;
        assertThat(change(present -> TABLE)).extracting("mayHaveActed").isEqualTo(mayHaveActed);
        assertThat(catalogue).isEmpty();

        change(present -> null);
        assertThat(catalogue.containsKey(TABLE.bucket())).isEqualTo(exists);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothing_is_decided_without_reading_the_last_change(boolean isOfNewerVersion) {
        overwriteKey(Bytes.of(new byte[] {127}));
        client.fails = command -> !isOfNewerVersion;

        assertThat(change(present -> null))
                .extracting("failure", "mayHaveActed")
                .containsExactly(Failure.UNAVAILABLE, false);
    }

    @Test
    void only_one_of_two_concurrent_creations_succeeds() {
        new TableAgreement(this, new InternalClient(client), PREFIX, "rival", present -> TABLE, outcomes::add).begin();

        assertThat(change(present -> present == null ? table("000002s") : null))
                .isEqualTo(new TableAgreement.Agreed(TABLE.at(1), null));
        assertThat(catalogue.keySet()).containsExactly(TABLE.bucket());
    }

    @Test
    void a_change_that_is_always_overtaken_fails() {
        TableAgreement.Outcome outcome = change(present -> {
            overwriteKey(StoredBuckets.encode(List.of(TABLE.at(1))));
            return TABLE.retired();
        });

        assertThat(outcome).extracting("failure", "mayHaveActed").containsExactly(Failure.OVERLOADED, false);
    }

    @Test
    void a_change_beyond_a_limit_is_not_written() {
        change(present -> TABLE);
        rejection = Rejection.of("too large");

        assertThat(change(BucketProperties::retired)).isEqualTo(new TableAgreement.Refused("too large"));
        assertThat(change(present -> null)).isEqualTo(new TableAgreement.Agreed(TABLE.at(1), null));
    }

    @Test
    void a_node_that_has_missed_two_deletions_retires_the_first_table_too() {
        change(present -> TABLE);
        overwriteKey(StoredBuckets.encode(List.of(table("000002s").retired().at(9))));

        assertThat(change(present -> null)).isEqualTo(new TableAgreement.Agreed(null, null));
        assertThat(catalogue.get(TABLE.bucket()).isRetired()).isTrue();
    }

    private TableAgreement.Outcome change(TableAgreement.Change change) {
        new TableAgreement(this, new InternalClient(client), PREFIX, "id" + outcomes.size(), change, outcomes::add)
                .begin();
        keys.pass(100);
        return outcomes.getLast();
    }

    private void overwriteKey(Bytes value) {
        Content content = Content.value(value, "")
                .withIdempotencyKey(Bytes.utf8("at " + keys.now().nanos()));
        keys.apply(new PutCommand(KEY, CausalContext.EMPTY, 0, content, RequestOptions.DEFAULT));
    }

    private static BucketProperties table(String suffix) {
        return TableBuckets.properties(PREFIX + suffix, ItemWrites.ALWAYS_WRITABLE, true, 1);
    }

    @Override
    public Catalogue catalogue() {
        return catalogue;
    }

    @Override
    public void draft(BucketProperties bucket, BiConsumer<BucketProperties, Optional<Rejection>> then) {
        then.accept(bucket.at(bucket.time() + 1), rejection);
    }

    @Override
    public void learn(List<BucketProperties> buckets, Runnable then) {
        buckets.forEach(bucket -> catalogue = catalogue.with(bucket));
        then.run();
    }
}
