package dev.gramme.protocol.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.http.listing.Readings;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.item.ItemWrites;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.paging.ListPosition;
import dev.gramme.protocol.paging.Reading;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedReadsTest {
    private static final String BUCKET = TableBuckets.next("shop", true, new TreeMap<>(), 0);

    private final StoredTable stored =
            new StoredTable(ItemWrites.ALWAYS_WRITABLE, BucketProperties.defaults(BUCKET, 3), 8);
    private final TableReader reader = new TableReader(stored, FiveNodes.without()::view, () -> 0, null);
    private int requests;

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, false, 2", "UNAVAILABLE, true, 1", "NO_MEMORY, false, 1"})
    void only_an_eventually_consistent_read_that_lacks_owners_tries_any_node(
            Failure failure, boolean isConsistent, int attempts) {
        String detail = GetOutcome.NO_MEMORY.detail();
        Readings readings = new Readings(
                get -> counted(new GetOutcome.Failed(failure, detail)),
                list -> counted(new ListOutcome.Failed(failure, detail)));
        ListPosition first = ListPosition.first(KeyRange.all(BUCKET), 9, true, RequestOptions.DEFAULT, 8);

        for (Reading<?> reading : List.of(
                reader.read(stored.keyOf(ItemWrites.KEY), isConsistent, Reservation.UNCOUNTED),
                reader.list(first, isConsistent, Reservation.UNCOUNTED))) {
            requests = 0;
            assertThatThrownBy(() -> readings.run(reading).await().indefinitely())
                    .hasMessageContaining(detail);
            assertThat(requests).isEqualTo(attempts);
        }
    }

    @Test
    void a_scan_does_not_continue_from_a_key_of_another_segment() {
        int otherSegment = stored.keyOf(ItemWrites.KEY).token().partition(8) ^ 1;

        assertThatThrownBy(() -> new Walks(reader, null, false, true).scan(otherSegment, 8, ItemWrites.KEY))
                .hasMessageContaining("correct Segment");
    }

    @Test
    void an_index_that_the_bucket_has_lost_is_refused() {
        assertThatThrownBy(() -> stored.inBucket(stored.table().indexes().getFirst()))
                .hasMessageContaining("has lost the index");
    }

    private <T> Uni<T> counted(T outcome) {
        requests++;
        return Uni.createFrom().item(outcome);
    }
}
