package dev.gramme.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewFileTest {
    @TempDir
    private Path directory;

    @Test
    void a_link_is_replaced_and_the_file_behind_it_stays() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "untouched");
        Path link = Files.createSymbolicLink(directory.resolve("link"), other);
        assertThatThrownBy(() -> NewFile.create(link)).isInstanceOf(FileAlreadyExistsException.class);
        NewFile.write(NewFile.replace(link), "text", StandardCharsets.UTF_8);
        assertThat(other).hasContent("untouched");
        assertThat(link).isRegularFile().hasContent("text");
        assertThat(Files.isSymbolicLink(link)).isFalse();
    }
}
