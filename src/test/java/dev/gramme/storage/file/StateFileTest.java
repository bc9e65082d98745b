package dev.gramme.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFileTest {
    private static final byte[] KEY = {1};
    private static final byte[] VALUE = {2};

    @TempDir
    private Path directory;

    private StateFile open(StateFile.FileVersion version) {
        Path path = directory.resolve("states.mv");
        return StateFile.open(path, path.toString(), version, /* cacheMegabytes= */ 0, "states", new WriteBuffers());
    }

    /** H2 2.5 opens the previous version instead, which a node would take for a truncated file. */
    @Test
    void a_file_opens_at_a_commit_whose_changes_cancel_out() {
        StateFile created = open(StateFile.FileVersion.UNKNOWN);
        created.map("kept").put(KEY, VALUE);
        StateFile.FileVersion first = created.commit();
        created.abandon();

        StateFile changed = open(first);
        changed.map("states").put(KEY, VALUE);
        changed.map("states").remove(KEY);
        StateFile.FileVersion second = changed.commit();
        changed.abandon();

        StateFile reopened = open(second);
        try {
            assertThat(reopened.fileVersion()).isEqualTo(second).isNotEqualTo(first);
            assertThat(reopened.map("kept").get(KEY)).isEqualTo(VALUE);
        } finally {
            reopened.abandon();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3_000, 1_500_000, 5_000_000})
    void the_shared_buffer_pads_no_file_with_the_bytes_of_another(int valueBytes) throws IOException {
        WriteBuffers buffers = new WriteBuffers();
        String secret = "secret";

        for (String name : List.of("first", "second")) {
            StateFile file = StateFile.open(
                    directory.resolve(name),
                    directory.resolve(name).toString(),
                    StateFile.FileVersion.UNKNOWN,
                    /* cacheMegabytes= */ 0,
                    "states",
                    buffers);
            byte[] large = secret.repeat(valueBytes / secret.length()).getBytes(StandardCharsets.US_ASCII);
            file.map("states").put(KEY, name.equals("first") ? large : VALUE);
            file.commit();
            file.abandon();
        }

        assertThat(Files.readString(directory.resolve("first"), StandardCharsets.ISO_8859_1))
                .contains(secret);
        assertThat(Files.readString(directory.resolve("second"), StandardCharsets.ISO_8859_1))
                .doesNotContain(secret);
    }
}
