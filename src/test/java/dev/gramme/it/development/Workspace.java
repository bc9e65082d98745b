package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory outside the checkout, in which Maven builds copies of projects. This build's gramme is on its PATH. */
final class Workspace {
    static final Path REPOSITORY =
            Path.of(System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));

    private final Path directory;

    Workspace(Path directory) throws IOException {
        this.directory = directory;
        String command =
                Program.command().stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
        Path program = Files.createDirectory(directory.resolve("bin")).resolve("gramme");
        Files.writeString(program, "#!/bin/sh\nexec " + command + " \"$@\"\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        copy(".mvn");
    }

    /** Copies a file or a directory of the checkout, without the results of its builds, and returns the copy. */
    Path copy(String name) throws IOException {
        Path source = Path.of(name);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!("/" + source.relativize(file))
                        .matches(".*/(target|dist|node_modules|__pycache__|[.]venv|[.].*_cache)/.*")) {
                    Files.createDirectories(directory.resolve(file).getParent());
                    Files.copy(file, directory.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return directory.resolve(source);
    }

    ProcessBuilder maven(Path project, String... arguments) {
        ProcessBuilder maven = new ProcessBuilder(
                Path.of("mvnw").toAbsolutePath().toString(),
                "-B",
                "--no-transfer-progress",
                "-Dmaven.repo.local=" + REPOSITORY,
                "-Dquarkus.analytics.disabled=true");
        maven.command().addAll(List.of(arguments));
        Map<String, String> variables = maven.environment();
        variables.keySet().removeIf(name -> name.startsWith("GRAMME_") || name.startsWith("QUARKUS_GRAMME_"));
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
        return maven.directory(project.toFile());
    }

    static ProcessBuilder java(Path jar, String... flags) {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC");
        java.command().addAll(List.of(flags));
        java.command().addAll(List.of("-jar", jar.toString()));
        return java;
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(ProcessBuilder command) throws IOException, InterruptedException {
        Path log = Files.createTempFile(directory, "command", ".log");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .withFailMessage("%s failed:%n%s", command.command(), Files.readString(log))
                    .isTrue();
            return Files.readString(log);
        } finally {
            kill(process);
        }
    }

    static void kill(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
