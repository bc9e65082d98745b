package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.controlplane.automatic.LastAttempt;
import dev.gramme.runtime.follow.AttemptFile;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.IncompletePartitionsFile;
import dev.gramme.storage.partition.StateStore;
import dev.gramme.storage.scrub.ScrubStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens data directories of the released versions, and must read in them what those versions read. The fixtures are
 * copies, and the storage notices that: it takes new actors, and after a clean shutdown, since other nodes may hold
 * newer writes, it marks all partitions incomplete.
 */
class ReleasedDirectoryTest {
    private static final int SEGMENT_HEADER_BYTES = 40;
    private static final long NOW = 1_800_000_000_000L;

    @TempDir
    private Path directory;

    static Stream<Arguments> directories() {
        return Stream.of(Release.values())
                .flatMap(release -> Stream.of(Arguments.of(release, "closed"), Arguments.of(release, "killed")));
    }

    @ParameterizedTest
    @MethodSource("directories")
    void every_entry_of_a_released_version_is_read_and_survives_the_next_start(Release release, String name) {
        release.unpack(name, directory);
        List<String> expected = release.lines(name);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            assertThat(Listing.of(storage)).isEqualTo(expected);
            assertThat(storage.status().damage()).isEmpty();
        }
        try (NodeStorage again = Listing.open(directory, "n1")) {
            assertThat(Listing.of(again)).isEqualTo(expected);
            assertThat(again.status().keepsActors()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("directories")
    @Tag("slow")
    void all_keys_are_listed_at_once(Release release, String name) {
        release.unpack(name, directory);
        Set<String> expected = new TreeSet<>();
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            for (int partition = 0; partition < Release.PARTITIONS; partition++) {
                Set<Key> visible = new TreeSet<>();
                storage.store().scan(partition, null, Integer.MAX_VALUE).entries().stream()
                        .filter(entry -> Visibility.of(entry.state(), NOW) != Visibility.HIDDEN)
                        .forEach(entry -> visible.add(entry.key()));
                visible.forEach(key -> expected.add(key.bucket()));
                assertThat(listed(storage, partition, expected)).isEqualTo(visible);
            }
        }
        assertThat(expected).isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource(from = "V0_5")
    void files_of_several_sstables_need_no_conversion(Release release) {
        try (NodeStorage storage = Listing.open(release.unpack("closed", directory), "n1")) {
            storage.openFiles();
            assertThat(storage.fileStatus().sstables()).isGreaterThan(Release.PARTITIONS);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_6")
    void the_first_page_jumps_over_a_recorded_stretch_of_300_tombstones(Release release) {
        Key queue = Key.of("queues", "mail");
        KeyRange records = KeyRange.ofRecords(queue.bucket(), queue.name(), Bytes.EMPTY, null, false);
        try (NodeStorage storage = Listing.open(release.unpack("closed", directory), "n1")) {
            StateStore store = (StateStore) storage.store();
            KeyPage page = store.list(queue.token().partition(Release.PARTITIONS), records, 1, false, NOW);

            assertThat(page.keys()).map(key -> key.name().sort().text()).containsExactly("301");
            assertThat(store.entriesReadByListings()).isLessThan(150);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_6")
    void a_damaged_partition_is_remembered(Release release) {
        try (NodeStorage storage = Listing.open(release.unpack("damaged", directory), "n1")) {
            assertThat(Listing.of(storage))
                    .isEqualTo(release.lines("damaged"))
                    .anyMatch(line -> line.startsWith("damaged partition"));
            assertThat(storage.status().damage()).as("found anew").isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_7")
    void copied_partitions_are_remembered(Release release) throws IOException {
        IncompletePartitionsFile incomplete =
                IncompletePartitionsFile.read(release.unpack("damaged", directory), Release.PARTITIONS);

        assertThat(IntStream.range(0, Release.PARTITIONS).filter(incomplete::isOnlyCopied))
                .hasSize(Release.PARTITIONS - 1);
    }

    @ParameterizedTest
    @EnumSource(from = "V0_8")
    void an_evicted_member_is_remembered(Release release) {
        try (NodeStorage storage = Listing.open(release.unpack("evicted", directory), "n1")) {
            assertThat(Listing.of(storage))
                    .isEqualTo(release.lines("evicted"))
                    .anyMatch(line -> line.startsWith("evicted n4 zone=east weight=100 "))
                    .noneMatch(line -> line.startsWith("member n4 "));
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_9")
    void the_proposer_of_an_automatic_eviction_remembers_its_attempt(Release release) {
        try (NodeStorage storage = Listing.open(release.unpack("evicted", directory), "n1")) {
            LastAttempt attempt = AttemptFile.load(storage).orElseThrow();

            assertThat(attempt.base()).isEqualTo(1);
            assertThat(attempt.proposal().proposer().name()).isEqualTo("n1");
            assertThat(attempt.encode()).isEqualTo(storage.loadAutomaticChange());
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_8")
    void tagged_properties_keep_their_meaning(Release release) {
        try (NodeStorage storage = Listing.open(release.unpack("closed", directory), "n1")) {
            Map<String, BucketProperties> buckets =
                    Listing.buckets(storage).stream().collect(Collectors.toMap(BucketProperties::bucket, each -> each));

            assertThat(buckets.get("strict")).returns(BucketQuorum.STRICT, BucketProperties::quorum);
            assertThat(buckets.get("relaxed"))
                    .as("was strict before")
                    .returns(BucketQuorum.SLOPPY, BucketProperties::quorum)
                    .matches(bucket -> !bucket.tagged().isEmpty());
            assertThat(buckets.get("orders")).matches(bucket -> IndexCheckRequest.requestedAt(bucket) > 0);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "V0_8")
    void a_large_document_is_rebuilt_from_the_deltas_in_the_log(Release release, @TempDir Path copy)
            throws IOException {
        Key key = Key.of("counters", "large");
        assertThat(FileListing.keysOfDeltas(release.unpack("killed", copy), "n1"))
                .contains(key);

        try (NodeStorage storage = Listing.open(release.unpack("killed", directory), "n1")) {
            assertThat(Listing.record(key, storage.store().read(key.token().partition(Release.PARTITIONS), key)))
                    .contains("{\"text\":\"" + "large ".repeat(1_000) + "\",\"visits\":2}");
        }
    }

    private static Set<Key> listed(NodeStorage storage, int partition, Set<String> buckets) {
        Set<Key> listed = new TreeSet<>();
        for (String bucket : buckets) {
            KeyRange range = KeyRange.all(bucket)
                    .in(BucketProperties.defaults(bucket, Release.REPLICAS).withRecords());
            while (true) {
                KeyPage page = storage.store().list(partition, range, Integer.MAX_VALUE, false, NOW);
                page.keys().forEach(key -> listed.add(Key.of(bucket, key.name(), Release.PARTITIONS)));
                if (page.last() == null) {
                    break;
                }
                range = range.behind(page.last());
            }
        }
        return listed;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void a_copy_after_a_clean_shutdown_is_incomplete_and_gets_new_actors(Release release) throws IOException {
        release.unpack("closed", directory);
        List<String> before = actors(directory);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            assertThat(storage.status().replayedMutations()).isZero();
            assertThat(incomplete(storage)).hasSize(Release.PARTITIONS);
            assertThat(actors(directory)).hasSize(2).doesNotContainAnyElementsOf(before);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void a_copy_after_a_kill_is_complete_with_its_log_and_gets_new_actors(Release release) throws IOException {
        release.unpack("killed", directory);
        List<String> before = actors(directory);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            assertThat(storage.status().replayedMutations()).isPositive();
            assertThat(incomplete(storage)).isEmpty();
            assertThat(actors(directory)).hasSize(2).doesNotContainAnyElementsOf(before);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void the_log_is_replayed_although_the_header_of_its_segment_is_damaged(Release release) throws IOException {
        release.unpack("killed", directory);
        flip(onlySegment(), SEGMENT_HEADER_BYTES - 1);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            assertThat(Listing.of(storage))
                    .filteredOn(line -> !line.startsWith("damaged partition"))
                    .isEqualTo(release.lines("killed"));
            assertThat(storage.status().damage()).singleElement().asString().contains("damaged header");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void a_scrub_finds_no_damage_and_a_flipped_bit_in_the_log(Release release) throws IOException {
        release.unpack("killed", directory);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            assertThat(scrub(storage).lastFindings()).isEmpty();
            flip(onlySegment(), SEGMENT_HEADER_BYTES + 50);
            assertThat(scrub(storage).lastFindings())
                    .singleElement()
                    .satisfies(found -> assertThat(found.offset()).isEqualTo(SEGMENT_HEADER_BYTES));
        }
    }

    private static ScrubStatus scrub(NodeStorage storage) {
        storage.scrub().readAllNow();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .until(() -> storage.scrub().status().partsLeft() == 0);
        return storage.scrub().status();
    }

    private Path onlySegment() throws IOException {
        try (Stream<Path> segments = Files.list(directory.resolve("log"))) {
            return segments.findFirst().orElseThrow();
        }
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    private static List<Integer> incomplete(NodeStorage storage) {
        return IntStream.range(0, Release.PARTITIONS)
                .filter(storage.incompletePartitions()::isIncomplete)
                .boxed()
                .toList();
    }

    private static List<String> actors(Path directory) throws IOException {
        return Files.readAllLines(directory.resolve("identity")).stream()
                .filter(line -> line.contains("-actor="))
                .toList();
    }
}
