package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.index.Entries;
import dev.gramme.storage.NodeStorage;
import dev.gramme.tools.backup.BackupListing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The documents, strong keys, records, indexes and tables of a release still mean what {@code make.sh} wrote. */
@ParameterizedClass
@EnumSource(value = Release.class, from = "V0_3")
class ReleasedValuesTest {
    /** The hidden buckets with index entries. Others hold streams, transactions and the like. */
    private static final String INDEX_BUCKET = "#.+#.+";

    private static final SortedMap<String, BucketProperties> BUCKETS = new TreeMap<>();
    private static final Map<Fixture, Map<Key, VersionSet>> STATES = new TreeMap<>();
    private static final List<Key> PENDING_ENTRIES = new ArrayList<>();

    /** A directory holds the partitions of one node, and the backup holds all. */
    enum Fixture {
        CLOSED,
        KILLED,
        BACKUP
    }

    @Parameter
    private Release release;

    @BeforeParameterizedClassInvocation
    static void read(Release release, @TempDir Path directory) throws IOException {
        BUCKETS.clear();
        PENDING_ENTRIES.clear();
        try (NodeStorage storage = Listing.open(release.unpack("closed", directory.resolve("closed")), "n1")) {
            STATES.put(Fixture.CLOSED, states(storage));
            Listing.buckets(storage).forEach(bucket -> BUCKETS.put(bucket.bucket(), bucket));
        }
        try (NodeStorage storage = Listing.open(release.unpack("killed", directory.resolve("killed")), "n1")) {
            STATES.put(Fixture.KILLED, states(storage));
            for (int partition = 0; partition < Release.PARTITIONS; partition++) {
                PENDING_ENTRIES.addAll(storage.outboxStore().list(partition, null, Integer.MAX_VALUE));
            }
        }
        STATES.put(Fixture.BACKUP, BackupListing.states(release.unpack("backup", directory.resolve("backup"))));
    }

    private static Map<Key, VersionSet> states(NodeStorage storage) {
        Map<Key, VersionSet> states = new TreeMap<>();
        for (int partition = 0; partition < Release.PARTITIONS; partition++) {
            storage.store()
                    .scan(partition, null, Integer.MAX_VALUE)
                    .entries()
                    .forEach(entry -> states.put(entry.key(), entry.state()));
        }
        return states;
    }

    @ParameterizedTest
    @EnumSource
    void a_document_has_its_counter_its_set_and_its_hidden_conflict(Fixture fixture) {
        select(fixture, "profiles", key -> true).forEach((key, state) -> {
            assertThat(shown(key, state))
                    .containsExactly("{\"items\":[\"milk\",\"jam\"],\"name\":\"Anne\",\"visits\":3.5}");
            assertThat(DocumentState.of(state).conflicts()).isEqualTo(Map.of("/name", List.of("\"Anna\"")));
        });
    }

    @ParameterizedTest
    @EnumSource
    void strong_keys_have_their_values_and_ballots(Fixture fixture) {
        select(fixture, "accounts", key -> true)
                .values()
                .forEach(state -> assertThat(Register.of(state).accepted()).isGreaterThan(Ballot.NONE));
        select(fixture, "accounts", key -> key.name().text().matches(".*\\d"))
                .forEach((key, state) -> assertThat(shown(key, state)).containsExactly("{\"seats\":1}"));
        select(fixture, "accounts", key -> key.name().text().endsWith("-deleted"))
                .forEach((key, state) -> assertThat(shown(key, state)).isEmpty());
        select(fixture, "accounts", key -> key.name().text().endsWith("-lease")).forEach((key, state) -> {
            assertThat(shown(key, state)).containsExactly("worker");
            long writtenMillis = HybridLogicalClock.millis(state.latestTime());
            assertThat(state.unexpired(writtenMillis + Duration.ofDays(3_649).toMillis())
                            .values())
                    .hasSize(1);
            assertThat(state.unexpired(writtenMillis + Duration.ofDays(3_651).toMillis())
                            .values())
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource
    void records_have_their_sort_keys(Fixture fixture) {
        Map<String, List<String>> expected = Map.of(
                "2026-01-01", List.of("{\"city\":\"Rome\",\"total\":101}"),
                "2026-01-02", List.of("{\"city\":\"Oslo\",\"total\":102}"),
                "2026-01-03", List.of());
        expected.forEach((sort, values) -> select(
                        fixture, "orders", key -> key.sort().text().equals(sort))
                .forEach((key, state) -> assertThat(shown(key, state)).isEqualTo(values)));
    }

    @ParameterizedTest
    @EnumSource
    void tables_of_both_kinds_have_their_definitions_and_items(Fixture fixture) {
        Item written = WireItems.item(StoredItems.parse(Bytes.utf8("""
                {"nr": {"N": "7"}, "city": {"S": "Rome"}, "hits": {"N": "3"}, "tags": {"SS": ["a", "b"]},
                 "raw": {"B": "AP8="}, "more": {"M": {"list": {"L": [{"BOOL": true}, {"NULL": true}]}}}}
                """)));
        for (String name : List.of("stock", "visits")) {
            BucketProperties bucket = TableBuckets.inUse(TableBuckets.prefix(name), Catalogue.of(BUCKETS))
                    .getLast();
            Table table = Objects.requireNonNull(Table.parse(
                    bucket.bucket(), Objects.requireNonNull(bucket.table()).text()));
            assertThat(table.isAlwaysWritable()).isEqualTo(name.equals("visits"));
            assertThat(bucket.indexes()
                            .named(Objects.requireNonNull(table.index("by-city"))
                                    .inBucket()
                                    .name()))
                    .isNotNull();
            select(fixture, bucket.bucket(), key -> true).forEach((key, state) -> {
                Item item = StoredItems.decode(Bytes.utf8(shown(key, state).getFirst()));
                assertThat(table.nameOf(item)).isEqualTo(key.fullName());
                assertThat(item.with("id", null)).isEqualTo(written);
            });
        }
    }

    /** Otherwise a query would miss released entries, and a write would not remove them. */
    @Test
    void this_version_derives_the_same_index_entries_from_the_values() {
        Map<Key, VersionSet> all = Objects.requireNonNull(STATES.get(Fixture.BACKUP));
        Set<Key> derived = new TreeSet<>();
        Set<Key> stored = new TreeSet<>();
        all.forEach((key, state) -> {
            if (!Entries.isHidden(key.bucket())) {
                derived.addAll(entriesOf(key, state));
            } else if (key.bucket().matches(INDEX_BUCKET) && !state.values().isEmpty()) {
                stored.add(key);
            }
        });
        assertThat(derived).isEqualTo(stored);
        assertThat(derived.stream().map(Key::bucket).distinct())
                .hasSize(
                        switch (release) {
                            case V0_3 -> 3;
                            case V0_4 -> 4;
                            case V0_5 -> 6;
                            case V0_6, V0_7, V0_8, V0_9 -> 7;
                            default -> 8;
                        });
    }

    @Test
    void the_pending_index_updates_of_a_killed_node_belong_to_its_values() {
        Set<Key> derived = new TreeSet<>();
        select(Fixture.KILLED, "orders", key -> key.name().text().startsWith("pending-"))
                .forEach((key, state) -> derived.addAll(entriesOf(key, state)));
        assertThat(PENDING_ENTRIES)
                .filteredOn(entry -> entry.bucket().matches(INDEX_BUCKET))
                .filteredOn(entry ->
                        Entries.valueOf(entry, Release.PARTITIONS).name().text().startsWith("pending-"))
                .isNotEmpty()
                .isSubsetOf(derived);
    }

    private static Set<Key> entriesOf(Key key, VersionSet state) {
        BucketProperties bucket = bucketOf(key);
        VersionSet resolved = DocumentState.resolve(state, bucket.policy());
        return Entries.of(key, resolved, bucket.indexes().all(), Release.PARTITIONS)
                .keySet();
    }

    /** Returns the wanted keys of a bucket, and fails if there are none. */
    private static Map<Key, VersionSet> select(Fixture fixture, String bucket, Predicate<Key> isWanted) {
        Map<Key, VersionSet> found = new TreeMap<>(Objects.requireNonNull(STATES.get(fixture)));
        found.keySet().removeIf(key -> !key.bucket().equals(bucket) || !isWanted.test(key));
        assertThat(found).as("keys of %s", bucket).isNotEmpty();
        return found;
    }

    /** Returns the values that a read shows. */
    private static List<String> shown(Key key, VersionSet state) {
        return DocumentState.resolve(state, bucketOf(key).policy()).values().stream()
                .map(value -> value.content().value().text())
                .toList();
    }

    private static BucketProperties bucketOf(Key key) {
        return BUCKETS.getOrDefault(key.bucket(), BucketProperties.defaults(key.bucket(), Release.REPLICAS));
    }
}
