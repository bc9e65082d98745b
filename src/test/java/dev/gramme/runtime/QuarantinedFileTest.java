package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;
import dev.gramme.project.released.Listing;
import dev.gramme.project.released.Release;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class QuarantinedFileTest {
    private static final int PARTITION = 3;
    private static final int BLOCK_BYTES = 4 << 10;

    @TempDir
    private Path directory;

    private record Contents(Map<Key, VersionSet> states, boolean isWhole) {}

    private static Contents read(Path file, int partitions) throws IOException, InterruptedException {
        Map<Key, VersionSet> states = new HashMap<>();
        boolean isWhole = new QuarantinedFile(file, partitions)
                .read(page -> page.forEach(each -> states.put(each.key(), each.state())));
        return new Contents(states, isWhole);
    }

    /** Writes each key once in each of several commits, and returns the file. */
    private Path write(int keys, int commits) throws IOException {
        try (NodeStorage storage = NodeStorage.open(Fixture.settings(directory))) {
            Fixture.mergeManually(storage);
            for (int commit = 1; commit <= commits; commit++) {
                int counter = commit;
                Fixture.persistNow(
                        storage,
                        IntStream.iterate(0, i -> i + 1)
                                .filter(i -> Fixture.partition(i) == PARTITION)
                                .limit(keys)
                                .mapToObj(i ->
                                        Fixture.set(i, Fixture.state(counter, counter + ":" + Fixture.noise(i, 200))))
                                .toArray(Mutation[]::new));
                assertThat(storage.checkpoint()).isTrue();
                if (commit > 2) {
                    Fixture.compactWhenBusy(storage);
                }
            }
        }
        return directory.resolve("partitions/0003.mv");
    }

    @ParameterizedTest
    @EnumSource
    void the_files_of_a_release_are_read_whole(Release release) throws Exception {
        List<String> lines = new ArrayList<>();
        for (Path file : QuarantinedFile.at(release.unpack("closed", directory).resolve("partitions"))) {
            Contents contents = read(file, Release.PARTITIONS);
            assertThat(contents.isWhole).isTrue();
            contents.states.forEach((key, state) -> lines.add(Listing.record(key, state)));
        }
        assertThat(lines)
                .containsExactlyInAnyOrderElementsOf(release.lines("closed").stream()
                        .filter(line -> line.matches("(?s)\\S+/.*"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"5000, 2", "300, 30"})
    @Tag("slow")
    void the_last_commit_is_found_in_a_large_file_and_in_one_that_reuses_its_space(int keys, int commits)
            throws Exception {
        assertThat(read(write(keys, commits), Fixture.PARTITIONS).states.values())
                .hasSize(keys)
                .allMatch(state -> state.latestValue().content().value().text().startsWith(commits + ":"));
    }

    @Test
    @Tag("slow")
    void a_flipped_bit_uncovers_no_older_state_and_hides_no_key_silently() throws Exception {
        Path file = write(100, 2);
        byte[] intact = Files.readAllBytes(file);
        Map<Key, VersionSet> newest = read(file, Fixture.PARTITIONS).states;
        int partial = 0;
        int refused = 0;
        // Headers and footers lie at the edges of blocks.
        for (int at = 0; at < intact.length; at += (at + 128) % BLOCK_BYTES < 256 ? 7 : 61) {
            byte[] damaged = intact.clone();
            damaged[at] ^= (byte) (1 << at % 3);
            try {
                Contents left = read(Files.write(file, damaged), Fixture.PARTITIONS);
                assertThat(newest.entrySet().containsAll(left.states.entrySet()))
                        .as("byte %d", at)
                        .isTrue();
                assertThat(left.isWhole && left.states.size() < newest.size())
                        .as("byte %d", at)
                        .isFalse();
                partial += !left.isWhole && !left.states.isEmpty() ? 1 : 0;
            } catch (IOException unusable) {
                assertThat(unusable).hasMessageContaining(file.toString());
                refused++;
            }
        }
        assertThat(refused).isPositive().isLessThan(partial);
    }

    @Test
    void a_file_that_has_lost_its_end_is_refused() throws Exception {
        Path file = write(100, 2);
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - BLOCK_BYTES));
        assertThatThrownBy(() -> read(file, Fixture.PARTITIONS)).hasMessageContaining("has lost its last commit");
    }

    @ParameterizedTest
    @CsvSource({
        "identity, identity.1, 8, is not a partition file",
        "identity, 0003.mv.1, 8, is not a partition file",
        "partitions/0003.mv, 0002.mv, 8, was renamed",
        "partitions/0003.mv, 0004.mv, 8, was renamed",
        "partitions/0003.mv, 0003.mv, 2, another cluster",
        "partitions/0003.mv, 0003.mv, 256, another cluster"
    })
    void other_files_are_refused(String source, String name, int partitions, String reason) throws IOException {
        write(10, 1);
        Path file = Files.copy(directory.resolve(source), directory.resolve(name));
        assertThatThrownBy(() -> read(file, partitions))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }
}
