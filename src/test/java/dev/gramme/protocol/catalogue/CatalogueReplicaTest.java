package dev.gramme.protocol.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogueReplicaTest {
    private final Random random = new Random(3);

    private static CatalogueReplica tableOf(List<BucketProperties> buckets) {
        CatalogueReplica table = new CatalogueReplica();
        table.merge(buckets);
        return table;
    }

    @Test
    void changes_in_any_order_and_with_repetitions_give_the_same_table() {
        for (int i = 0; i < 60; i++) {
            List<BucketProperties> changes = new ArrayList<>();
            for (int left = 20; left > 0; left--) {
                Set<BucketProperty<?>> named = BucketProperty.timed();
                named.removeIf(property -> random.nextBoolean());
                changes.add(BucketProperties.builder("b" + random.nextInt(3))
                        .policy(ConflictPolicy.values()[random.nextInt(ConflictPolicy.values().length)])
                        .quorums(1 + random.nextInt(3), 1 + random.nextInt(3))
                        .ttlSeconds(random.nextInt(3))
                        .time(1 + random.nextInt(4))
                        .build()
                        .only(named, 3));
            }
            CatalogueReplica first = tableOf(changes);
            Collections.shuffle(changes, random);
            CatalogueReplica second = tableOf(changes);

            assertThat(second.merge(changes)).isEmpty();
            assertThat(second.catalogue()).isEqualTo(first.catalogue());
            assertThat(second.hash()).isEqualTo(first.hash());
        }
    }

    @Test
    void different_tables_have_different_hashes() {
        BucketProperties one =
                BucketProperties.builder("b").quorums(1, 1).time(2).build();

        assertThat(List.of(
                        tableOf(List.of(one)).hash(),
                        tableOf(List.of(one.at(3))).hash(),
                        new CatalogueReplica().hash()))
                .doesNotHaveDuplicates();
    }

    @Test
    void a_segment_forgets_its_oldest_deleted_tables_on_every_node_alike() {
        List<BucketProperties> deleted = IntStream.iterate(1, i -> i + 1)
                .filter(i -> Math.floorMod(Catalogue.hashOf("t" + i), CatalogueReplica.SEGMENTS) == 0)
                .limit(CatalogueReplica.MAX_RETIRED + 2)
                .mapToObj(i -> BucketProperties.defaults("t" + i, 3).retired().at(i))
                .toList();
        CatalogueReplica table = tableOf(deleted);

        assertThat(table.catalogue().values()).containsExactlyInAnyOrderElementsOf(deleted.subList(2, deleted.size()));
        assertThat(table.merge(deleted)).isEmpty();
        assertThat(tableOf(deleted.reversed()).hash()).isEqualTo(table.hash());
    }

    @Test
    void a_full_table_takes_changes_that_do_not_make_it_grow() {
        BucketProperties first = BucketProperties.defaults("first", 3).at(1);
        CatalogueReplica table =
                tableOf(List.of(first, BucketProperties.defaults("second", 3).at(1)));
        CatalogueReplica.Size one = new CatalogueReplica.Size(1, 0, 0);

        assertThat(Rejection.toText(table.rejectionOfSize(BucketProperties.defaults("third", 3), one)))
                .contains("which is the limit");
        assertThat(table.rejectionOfSize(first.withRecords(), one)).isEmpty();
        assertThat(table.rejectionOfSize(first.retired(), one)).isEmpty();
    }

    @Test
    void a_bucket_with_an_invalid_time_to_live_is_refused() {
        BucketProperties never =
                BucketProperties.builder("b").quorums(1, 1).time(2).build();
        BucketProperties longest = BucketProperties.builder("b")
                .quorums(1, 1)
                .ttlSeconds(TimeToLive.MAX_SECONDS)
                .time(2)
                .build();
        assertThat(CatalogueReplica.rejection(never, Set.of(), 3)).isEmpty();
        assertThat(CatalogueReplica.rejection(longest, Set.of(), 3)).isEmpty();
        for (int seconds : new int[] {-1, TimeToLive.MAX_SECONDS + 1, TimeToLive.UNLIMITED}) {
            BucketProperties wrong = BucketProperties.builder("b")
                    .quorums(1, 1)
                    .ttlSeconds(seconds)
                    .time(2)
                    .build();
            assertThat(Rejection.toText(CatalogueReplica.rejection(wrong, Set.of(), 3)))
                    .isEqualTo("ttlSeconds must be a whole number of seconds from 1 to 315360000, or 0 for values that"
                            + " never expire, not " + seconds);
            assertThat(tableOf(List.of(wrong)).catalogue()).isEmpty();
        }
    }
}
