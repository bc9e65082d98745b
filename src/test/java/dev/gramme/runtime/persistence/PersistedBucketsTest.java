package dev.gramme.runtime.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PersistedBucketsTest {
    @TempDir
    private Path temporary;

    private NodeStorage storage;
    private PersistedBuckets persisted;
    private Catalogue all = Catalogue.EMPTY;
    private long time;

    @BeforeEach
    void open() {
        storage = NodeStorage.open(Fixture.settings(temporary.resolve("data")));
        restart();
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void restart() {
        persisted = new PersistedBuckets(storage);
        assertThat(persisted.load().equals(all))
                .as("all buckets are read as they were saved")
                .isTrue();
    }

    /** Returns how many bytes it has taken to change the buckets with these numbers. */
    private int change(IntStream numbers) {
        List<BucketProperties> changed = numbers.mapToObj(
                        i -> BucketProperties.defaults("b" + i, 3).at(++time))
                .toList();
        changed.forEach(bucket -> all = all.with(bucket));
        persisted.changed(all, changed);
        return persisted.save();
    }

    @Test
    void every_change_is_read_after_a_restart_whichever_file_has_it() {
        SplittableRandom random = new SplittableRandom(1);
        for (int step = 0; step < 80; step++) {
            int count = List.of(1, 7, 100, 1_500).get(random.nextInt(4));
            change(random.ints(count, 0, random.nextBoolean() ? 20 : 20_000));
            if (step % 4 == 0) {
                restart();
            }
        }
    }

    @Test
    void a_forgotten_drop_does_not_return_from_any_file() {
        change(IntStream.range(0, 100));
        BucketProperties dropped = BucketDrop.begin(all.get("b1"), ++time);
        persisted.changed(all.with(dropped), List.of(dropped));
        persisted.save();

        all = all.without("b1");
        persisted.changed(all, List.of(dropped));
        persisted.save();

        restart();
    }

    @Test
    void a_change_that_the_disk_has_refused_is_written_later_without_a_further_change() throws IOException {
        Path detached = Files.move(temporary.resolve("data"), temporary.resolve("detached"));
        assertThatThrownBy(() -> change(IntStream.of(1))).isInstanceOf(UncheckedIOException.class);
        assertThat(persisted.isBehind()).isTrue();
        Files.move(detached, temporary.resolve("data"));

        persisted.save();

        assertThat(persisted.isBehind()).isFalse();
        restart();
    }

    @Test
    @Tag("slow")
    void a_change_of_a_large_catalogue_writes_a_few_dozen_buckets_on_average() {
        int bytesOfOne = change(IntStream.range(0, 20_000)) / 20_000;

        int bytes = IntStream.range(0, 300).map(i -> change(IntStream.of(i))).sum();

        assertThat(bytes / 300).isLessThan(40 * bytesOfOne);
        restart();
    }
}
