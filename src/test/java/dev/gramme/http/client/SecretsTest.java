package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.client.Secrets;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    private static final String SECRET = "/Zk3v2o9d1uE8q7Y5rT0wXA/b7Lm4Np6Qr8St0Uv2Wx=";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_secret_is_given_directly_or_in_a_file_with_a_byte_order_mark(Charset charset, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("key"), "\uFEFF" + SECRET + "\r\n", charset);

        assertThat(Secrets.resolve("key", file.toString()))
                .isEqualTo(Secrets.resolve("key", SECRET))
                .isEqualTo(SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/not/mounted/volume/of/the/application/key", "first.key", "~/key", "docs"})
    void a_file_that_cannot_be_read_is_named(String file) {
        assertThatThrownBy(() -> Secrets.resolve("key", file)).hasMessageContainingAll("key names the file", file);
    }

    @Test
    void a_truncated_secret_is_refused_but_not_shown() {
        assertThatThrownBy(() -> Secrets.resolve("key", "gramme_abc")).hasMessageNotContaining("gramme_abc");
    }
}
