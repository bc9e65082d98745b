package dev.gramme.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.replica.StoreBrokenException;
import dev.gramme.storage.Fixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.Page;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes MVStore's own numbers so that they lead to an older commit, whose pages pass all checksums. */
class MisleadingMetadataTest {
    private static final int KEYS = 40;
    private static final int COMMITS = 5;
    private static final int BLOCK_BYTES = 4 << 10;
    private static final String MAP = "records";

    @TempDir
    private Path directory;

    private Path path;
    private StateFile.FileVersion version;
    private byte[] intact;

    /** By commit, the pointer to the first leaf. */
    private final List<Long> firstLeaves = new ArrayList<>();

    private final List<Long> roots = new ArrayList<>();

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }

    /** The last commit changes only the last key, and the others only the first. */
    private static VersionSet state(int number, int commit) {
        return Fixture.state(
                number == 0 ? Math.min(commit, COMMITS - 1) : number == KEYS - 1 && commit == COMMITS ? 2 : 1, "v");
    }

    private StateFile open(StateFile.FileVersion at) {
        return StateFile.open(path, path.toString(), at, 0, MAP, new WriteBuffers());
    }

    /** Writes a file as a rewrite leaves it, and then commits that add no rows. */
    @BeforeEach
    void fill() throws IOException {
        path = directory.resolve("hints.mv");
        StateFile file = open(StateFile.FileVersion.UNKNOWN);
        file.countOnFrom(new StateFile.FileVersion(0x10, 0, 0));
        for (int commit = 1; commit <= COMMITS; commit++) {
            for (int number = 0; number < KEYS; number++) {
                if (!state(number, commit).equals(file.read(key(number)))) {
                    file.put(key(number), MemtableEntry.of(state(number, commit)));
                }
            }
            file.keepPagesOf(null);
            version = file.commit();
            if (commit == 1) {
                file.pointHeaderAtLastCommit();
                file.abandon();
                file = open(version);
            }
            Page<byte[], byte[]> root = file.map(MAP).getRootPage();
            roots.add(root.getPos());
            firstLeaves.add(root.getChildPagePos(0));
        }
        file.abandon();
        intact = Files.readAllBytes(path);
        assertThat(outcome(intact)).isEqualTo("current");
    }

    private String outcome(byte[] bytes) throws IOException {
        Files.write(path, bytes);
        try {
            StateFile file = open(version);
            try {
                file.checkPointers();
                boolean isCurrent = IntStream.range(0, KEYS)
                        .allMatch(number -> state(number, COMMITS).equals(file.read(key(number))));
                return file.fileVersion().isShorterThan(version) ? "reported" : isCurrent ? "current" : "older";
            } finally {
                file.abandon();
            }
        } catch (StoreBrokenException broken) {
            return "reported";
        }
    }

    private String text() {
        return new String(intact, StandardCharsets.ISO_8859_1);
    }

    private byte[] replacing(int offset, byte[] with) {
        return ByteBuffer.wrap(intact.clone()).put(offset, with).array();
    }

    private int lastChunk() {
        return Math.toIntExact(version.block() * BLOCK_BYTES);
    }

    @Test
    void a_higher_first_version_does_not_let_an_older_commit_pass_for_a_rewrite() throws IOException {
        Matcher setting = Pattern.compile("(?s)storeVersion.*?\u000210").matcher(text());
        assertThat(setting.find()).isTrue();
        // MVStore's search trusts the header, which still names the rewrite's commit.
        assertThat(outcome(replacing(setting.end() - 2, new byte[] {'3'}))).isEqualTo("reported");
    }

    /** @param hasMarks whether the layout still says which pages were replaced, as an older page of it would not */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_pointer_to_the_previous_root_is_damage(boolean hasMarks) throws IOException {
        String damaged = text().replace(Long.toHexString(roots.getLast()), Long.toHexString(roots.get(COMMITS - 2)));
        damaged = hasMarks ? damaged : damaged.replace("occupancy:", "forgotten:");

        assertThat(outcome(damaged.getBytes(StandardCharsets.ISO_8859_1))).isEqualTo("reported");
    }

    @Test
    void a_pointer_to_a_replaced_leaf_is_damage_also_if_the_last_commit_did_not_replace_it() throws IOException {
        int root = lastChunk() + DataUtils.getPageOffset(roots.getLast());
        int offset = text().indexOf(new String(bytesOf(firstLeaves.getLast()), StandardCharsets.ISO_8859_1), root);

        assertThat(outcome(replacing(offset, bytesOf(firstLeaves.get(COMMITS - 3)))))
                .isEqualTo("reported");
    }

    private static byte[] bytesOf(long pointer) {
        return ByteBuffer.allocate(Long.BYTES).putLong(pointer).array();
    }
}
