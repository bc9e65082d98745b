package dev.gramme.tools.location;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.version.Bytes;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveTest {
    private static final String KEY = "c2l4dGVlbiBieXRlcyBhbmQgc2l4dGVlbiBtb3JlIQ==";
    private static final byte[] CONTENT =
            Bytes.utf8("a secret value ".repeat(500)).array();

    @TempDir
    private Path directory;

    private Archive with(String key, Charset charset) throws IOException {
        return new Archive(
                new Directory(directory),
                EncryptionKey.read(Files.writeString(directory.resolve("key"), key, charset)));
    }

    private Archive encrypted() throws IOException {
        return with(KEY, StandardCharsets.UTF_8);
    }

    @Test
    void a_file_is_compressed_and_its_key_may_be_saved_by_any_editor() throws IOException {
        encrypted().write("f", CONTENT);

        assertThat(Files.size(directory.resolve("f"))).isLessThan(CONTENT.length / 10);
        assertThat(with("\uFEFF" + KEY + "\r\n", StandardCharsets.UTF_8).read("f"))
                .isEqualTo(CONTENT);
        assertThat(with("\uFEFF" + KEY + "\r\n", StandardCharsets.UTF_16LE).read("f"))
                .isEqualTo(CONTENT);
    }

    @Test
    void every_changed_byte_every_cut_and_another_name_are_reported() throws IOException {
        Archive archive = encrypted();
        archive.write("f", CONTENT);
        byte[] stored = Files.readAllBytes(directory.resolve("f"));
        for (int i = 0; i < stored.length; i++) {
            byte[] changed = stored.clone();
            changed[i] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(stored, i))) {
                Files.write(directory.resolve("f"), damaged);
                assertThatThrownBy(() -> archive.read("f")).hasMessageContaining("is damaged");
            }
        }
        Files.write(directory.resolve("g"), stored);
        assertThatThrownBy(() -> archive.read("g")).hasMessageContaining("authentication fails");
    }

    @Test
    void a_wrong_missing_or_needless_key_is_named() throws IOException {
        Archive plain = new Archive(new Directory(directory), null);
        encrypted().write("f", CONTENT);
        plain.write("g", CONTENT);

        assertThatThrownBy(() -> with("x" + KEY, StandardCharsets.UTF_8).read("f"))
                .hasMessageContaining("another key");
        assertThatThrownBy(() -> plain.read("f")).hasMessageContaining("is encrypted. Name its key");
        assertThatThrownBy(() -> encrypted().read("g")).hasMessageContaining("is not encrypted");
        assertThatThrownBy(() -> with("password\n", StandardCharsets.UTF_8)).hasMessageContaining("openssl rand");
    }
}
