package dev.gramme.storage.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.directory.FaultyDisk;
import dev.gramme.storage.hint.HintFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HintCheckTest {
    private static final int HINTS = 70;

    private final FaultyDisk disk = new FaultyDisk();

    @TempDir
    private Path directory;

    private NodeStorage storage;
    private HintFile file;
    private HintCheck check;
    private long rows;

    @BeforeEach
    void readFirstSlice() {
        storage = NodeStorage.open(Fixture.segments(Fixture.settings(directory), 16 << 20, 0), disk);
        Fixture.compactHintsManually(storage);
        file = Fixture.hintFile(storage);
        Random random = new Random(1);
        for (int number = 0; number < HINTS; number++) {
            VersionSet hint = Fixture.state(new Dot(1, 1), Fixture.randomBytes(random, 100_000));
            Fixture.persistNow(
                    storage, new Mutation.SetHint(Fixture.partition(number), Fixture.key(number), Fixture.OTHER, hint));
        }
        assertThat(storage.checkpoint()).isTrue();
        check = new HintCheck(file, Fixture.partitionFiles(storage).context());
        rows = check.next().rows();
        assertThat(rows).isLessThan(HINTS / 2);
    }

    @AfterEach
    void close() {
        check.close();
        storage.close();
    }

    private long readRest() {
        ScrubSlice slice;
        do {
            slice = check.next();
            assertThat(slice.found()).isEmpty();
            rows += slice.rows();
        } while (slice.more());
        return rows;
    }

    @Test
    void later_slices_neither_open_the_file_again_nor_need_its_lock() {
        disk.opening = name -> name.equals("hints.mv") ? new IOException("opened again") : null;

        assertThat(file.<Long>exclusively(() -> Fixture.await(CompletableFuture.supplyAsync(this::readRest))))
                .isEqualTo(HINTS);
    }

    @Test
    void the_scrub_continues_in_the_new_file_after_a_rewrite() throws IOException {
        assertThat(file.compact(bytes -> true)).isTrue();

        assertThat(readRest()).isEqualTo(HINTS);
    }

    @Test
    void a_file_that_was_rewritten_without_any_hint_is_sound() throws IOException {
        check.close();
        for (int number = 0; number < HINTS; number++) {
            Fixture.persistNow(
                    storage, new Mutation.DropHint(Fixture.partition(number), Fixture.key(number), Fixture.OTHER));
        }
        assertThat(storage.checkpoint()).isTrue();
        assertThat(file.compact(bytes -> true)).isTrue();

        ScrubSlice slice = check.next();

        assertThat(slice.found()).isEmpty();
        assertThat(slice.more()).isFalse();
    }

    @Test
    void an_open_file_that_went_back_to_an_older_version_is_found() throws IOException {
        check.close();
        byte[] older = Files.readAllBytes(check.path);
        VersionSet hint = Fixture.state(1, "lost");
        Fixture.persistNow(
                storage, new Mutation.SetHint(Fixture.partition(HINTS), Fixture.key(HINTS), Fixture.OTHER, hint));
        assertThat(storage.checkpoint()).isTrue();
        Files.write(check.path, older);

        assertThat(check.next().found().toString()).contains("has lost its end");
    }
}
