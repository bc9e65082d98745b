package dev.gramme.storage.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.core.background.BackgroundBudget;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.file.PinnedVersion;
import dev.gramme.storage.file.ReadOnlyStoreFile;
import dev.gramme.storage.file.StateFile;
import dev.gramme.storage.partition.files.PartitionCompaction;
import dev.gramme.storage.partition.files.PartitionFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionCheckTest {
    @TempDir
    private Path directory;

    private NodeStorage storage;
    private PartitionFiles files;
    private Path file;
    private PartitionCheck check;
    private long rows;
    private long bytes;
    private long counter;

    @BeforeEach
    void open() {
        storage = Fixture.openOnePartition(directory);
        files = Fixture.partitionFiles(storage);
        file = files.context().partitionFile(0);
        check = new PartitionCheck(files, file, 0, 1);
    }

    @AfterEach
    void close() {
        check.close();
        storage.close();
    }

    private void fill(int keys, int sstables, int valueBytes) {
        for (int sstable = 0; sstable < sstables; sstable++) {
            Fixture.flushSstable(
                    storage,
                    IntStream.range(sstable * keys / sstables, (sstable + 1) * keys / sstables),
                    valueBytes,
                    ++counter);
        }
    }

    /** Returns whether more follows. */
    private boolean readSoundSlice() {
        ScrubSlice slice = check.next();
        assertThat(slice.found()).isEmpty();
        rows += slice.rows();
        bytes += slice.bytes();
        return slice.more();
    }

    @ParameterizedTest
    @CsvSource({"2500, 1000", "25000, 1000"})
    @Tag("slow")
    void a_file_that_changes_after_each_slice_is_read_about_once(int keys, int valueBytes) throws IOException {
        fill(keys, 7, valueBytes);

        while (readSoundSlice()) {
            fill(1, 1, valueBytes);
        }

        assertThat(rows).isEqualTo(keys);
        assertThat(bytes).isLessThan(Files.size(file) * 5 / 4);
    }

    @Test
    void a_slice_does_not_need_the_lock_of_flushes() {
        fill(600, 1, 9_000);
        assertThat(readSoundSlice()).isTrue();

        assertThat(files.<Boolean>exclusively(
                        0, () -> Fixture.await(CompletableFuture.supplyAsync(this::readSoundSlice))))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sstables_that_are_merged_away_or_rewritten_during_the_scrub_are_no_damage(boolean isRewrite)
            throws IOException {
        fill(500, 8, 9_000);
        assertThat(readSoundSlice()).isTrue();

        // The later SSTables could take the space of those that the scrub is reading.
        files.compaction().run(new PartitionCompaction.Task(0, isRewrite), bytes -> true);
        fill(500, 5, 9_000);
        int slices = 0;
        while (readSoundSlice()) {
            assertThat(++slices).isLessThan(10);
        }

        assertThat(rows).isEqualTo(500);
        assertThat(storage.status().damage()).isEmpty();
    }

    @Test
    void a_scrub_that_waits_for_its_budget_releases_its_pin_when_the_file_is_written() {
        fill(1, 1, 100);
        List<String> events = new ArrayList<>();
        ScrubTask endless = endlessCheck(() -> events.add("released"));
        Scrub scrub = new Scrub(files.context().directory(), 1, part -> true, part -> endless);
        scrub.setBudget(new BackgroundBudget() {
            private int questions;

            @Override
            public boolean isOpen(long nowNanos) {
                events.add("asked");
                if (++questions == 3) {
                    fill(1, 1, 100);
                } else if (questions == 4) {
                    scrub.stop();
                }
                return questions == 1;
            }

            @Override
            public int sliceBytes(int mostBytes) {
                return mostBytes;
            }

            @Override
            public void used(long usedBytes, long nowNanos) {}
        });

        scrub.readAllNow();
        scrub.run();

        assertThat(events).containsExactly("asked", "asked", "asked", "released", "asked");
    }

    private FileCheck endlessCheck(Runnable onRelease) {
        return new FileCheck(file, files.context()) {
            @Override
            ScrubSlice withPin(Function<PinnedVersion, ScrubSlice> open) {
                PinnedVersion real = files.pin(0);
                return open.apply(new PinnedVersion(
                        real.version(), real.writtenBytes(), real.isOpen(), real.quarantine(), onRelease));
            }

            @Override
            Slices resume(ReadOnlyStoreFile opened, StateFile.FileVersion version) {
                return end -> ScrubSlice.RETRY;
            }

            @Override
            ScrubSlice missing() {
                return ScrubSlice.NOTHING;
            }
        };
    }
}
