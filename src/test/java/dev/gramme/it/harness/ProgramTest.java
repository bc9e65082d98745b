package dev.gramme.it.harness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
    @TempDir
    private Path directory;

    @Test
    void an_executable_of_an_earlier_build_is_not_tested() throws IOException {
        Path binary = Files.createFile(directory.resolve("gramme-runner"));
        assertTrue(binary.toFile().setExecutable(true));
        Path jar = directory.resolve("quarkus-run.jar");
        assertTrue(Program.isOfThisBuild(binary, jar));

        Files.createFile(jar);
        assertTrue(binary.toFile().setLastModified(jar.toFile().lastModified() - 60_000));
        assertFalse(Program.isOfThisBuild(binary, jar));
    }
}
