package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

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
import dev.gramme.protocol.core.client.InternalClient;
import dev.gramme.protocol.core.client.LocalClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The simulator runs the agreement itself: see {@code CatalogueClient}. */
class TableAgreementTest {
    private static final String PREFIX = TableBuckets.prefix("orders");
    private static final String REJECTION = "n2 does not support consistency strong";

    private static final class WithOlderMember implements TableAgreement.Node, LocalClient {
        @Override
        public Catalogue catalogue() {
            return Catalogue.EMPTY;
        }

        @Override
        public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
            throw new AssertionError("reads " + command.key());
        }

        @Override
        public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
            throw new AssertionError("writes " + command.key());
        }

        @Override
        public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
            throw new AssertionError("lists " + command);
        }

        @Override
        public void after(int millis, Consumer<Now> then) {
            throw new AssertionError("waits");
        }

        @Override
        public void draft(BucketProperties bucket, BiConsumer<BucketProperties, Optional<Rejection>> then) {
            then.accept(bucket, Rejection.of(REJECTION));
        }

        @Override
        public void learn(List<BucketProperties> buckets, Runnable then) {
            throw new AssertionError("learns " + buckets);
        }
    }

    @Test
    void no_strong_key_is_touched_while_a_member_does_not_know_strong_keys() {
        BucketProperties table = BucketProperties.defaults(PREFIX + "000001s", 3);
        WithOlderMember node = new WithOlderMember();
        List<TableAgreement.Outcome> outcomes = new ArrayList<>();

        new TableAgreement(node, new InternalClient(node), PREFIX, "create", present -> table, outcomes::add).begin();
        new TableAgreement(node, new InternalClient(node), PREFIX, "delete", present -> null, outcomes::add).begin();

        assertThat(outcomes)
                .containsExactly(new TableAgreement.Refused(REJECTION), new TableAgreement.Agreed(null, null));
    }
}
