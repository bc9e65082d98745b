package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Visibility;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.directory.PowerFailureDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The partition files from before SSTables serve at once, and are converted in the background. */
class ConversionTest {
    @TempDir
    private Path directory;

    private PowerFailureDisk disk;

    private NodeStorage openWithoutConverting(long seed) {
        disk = new PowerFailureDisk(seed);
        // The replay of the log may open a file before this test has stopped the merges.
        disk.opening = name -> name.endsWith(".new") ? new IOException("Too many open files") : null;
        NodeStorage storage =
                NodeStorage.open(Fixture.segments(Listing.settings(directory, "n1"), 1 << 20, 1 << 20), disk);
        Fixture.mergeManually(storage);
        disk.opening = name -> null;
        storage.openFiles();
        return storage;
    }

    @ParameterizedTest
    @EnumSource(to = "V0_4")
    @Tag("slow")
    void all_files_are_converted_once_the_first_is_opened(Release release) {
        release.unpack("closed", directory);
        try (NodeStorage storage = Listing.open(directory, "n1")) {
            Set<Integer> withFiles =
                    Fixture.partitionFiles(storage).known().fileVersions().keySet();
            storage.store().scan(withFiles.iterator().next(), null, 1);
            Awaitility.await()
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> storage.fileStatus().merges() > 0
                            && storage.fileStatus().oldFiles() == 0);
        }
        try (NodeStorage storage = openWithoutConverting(1)) {
            assertThat(storage.fileStatus().oldFiles()).isZero();
            assertThat(Listing.of(storage)).isEqualTo(release.lines("closed"));
        }
    }

    @ParameterizedTest
    @EnumSource(to = "V0_4")
    @Tag("slow")
    void an_old_file_takes_writes_and_purges_and_survives_faults_during_its_conversion(Release release)
            throws IOException {
        release.unpack("closed", directory);
        NodeStorage storage = openWithoutConverting(0);
        assertThat(Listing.of(storage)).isEqualTo(release.lines("closed"));
        change(storage);
        List<Object> expected = contents(storage, release);
        assertThat(storage.checkpoint()).isTrue();
        assertThat(storage.fileStatus().oldFiles()).isGreaterThan(1);

        for (int attempt = 1; storage.fileStatus().oldFiles() > 0; attempt++) {
            disk.fsyncing = name -> name.endsWith(".new") ? new IOException("No space left on device") : null;
            tryToConvert(storage);
            assertThat(contents(storage, release)).isEqualTo(expected);
            disk.fsyncing = name -> null;
            disk.left.set(attempt * 5L);
            tryToConvert(storage);
            tryToConvert(storage);
            storage.crash();
            disk.failPower(directory);
            storage = openWithoutConverting(attempt);
            assertThat(contents(storage, release)).isEqualTo(expected);
        }
        storage.close();
    }

    private void tryToConvert(NodeStorage storage) {
        try {
            Fixture.compactWhenBusy(storage);
        } catch (IOException | RuntimeException failure) {
            assertThat(Disk.isFull(failure) || disk.left.get() < 0)
                    .as("%s", failure)
                    .isTrue();
        }
    }

    private static void change(NodeStorage storage) {
        for (int partition = 0; partition < Release.PARTITIONS; partition++) {
            List<ReplicaStore.Entry> old =
                    storage.store().scan(partition, null, Integer.MAX_VALUE).entries();
            if (old.isEmpty()) {
                continue;
            }
            KeyDigest purged = new KeyDigest(
                    old.getFirst().key(), StateDigest.of(old.getFirst().state()));
            Fixture.persistNow(
                    storage,
                    new Mutation.Purge(partition, PurgeFence.of(1), List.of(purged)),
                    new Mutation.SetState(partition, old.getLast().key(), Fixture.state(1, "overwritten")),
                    Fixture.set(partition, Fixture.state(2, "new")));
        }
    }

    /** The states, the Merkle roots, the keys that a purge would find, and the listings if the release had them. */
    private static List<Object> contents(NodeStorage storage, Release release) {
        List<Object> contents = new ArrayList<>(Listing.of(storage));
        ReplicaStore store = storage.store();
        for (int partition = 0; partition < Release.PARTITIONS; partition++) {
            storage.merkleTrees().build(partition);
            contents.add(storage.merkleTrees().root(partition));
            store
                    .purgeCandidates(partition, null, Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE - 1)
                    .entries()
                    .stream()
                    .filter(entry -> Visibility.of(entry.state(), Long.MAX_VALUE) == Visibility.HIDDEN)
                    .forEach(contents::add);
            if (release != Release.V0_1) {
                for (BucketPage.BucketSize bucket : store.buckets(partition, "").buckets()) {
                    KeyRange all =
                            new KeyRange(bucket.bucket(), Bytes.EMPTY, FullName.of(Bytes.EMPTY), null, true, false);
                    contents.addAll(store.list(partition, all, Integer.MAX_VALUE, true, 1)
                            .keys());
                }
            }
        }
        assertThat(storage.status().damage()).isEmpty();
        return contents;
    }
}
