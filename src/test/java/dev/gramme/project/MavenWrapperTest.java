package dev.gramme.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks from where the wrapper would download Maven. Its tools only print their arguments, and fail. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the wrapper is a shell script, like the launcher")
@Tag("slow")
class MavenWrapperTest {
    @TempDir
    private Path home;

    private final Map<String, String> variables = new HashMap<>();

    @BeforeEach
    void a_machine_without_maven() throws IOException {
        for (String tool : List.of("uname", "dirname", "basename", "tr", "awk", "mktemp", "mkdir", "rm")) {
            script(tool, "PATH='" + System.getenv("PATH") + "'\nexec " + tool + " \"$@\"");
        }
        install("wget");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *               | other         | first
            *               | central       | second
            *,!central      | external:*    | second
            external:http:* | other,central | second
            """)
    void it_chooses_the_mirror_as_maven_does(String first, String second, String chosen) throws Exception {
        settings(first, second);

        assertThat(mvnw()).contains("wget --quiet https://" + chosen + ".invalid/org/apache/maven/apache-maven/");
    }

    @Test
    void it_reads_the_settings_that_the_command_line_names() throws Exception {
        Path moved = Files.move(settings("*", "other"), home.resolve("my settings.xml"));

        assertThat(mvnw("-s", moved.toString())).contains("first.invalid");
        assertThat(mvnw()).contains("wget --quiet https://").doesNotContain(".invalid");
    }

    @Test
    void an_installed_maven_does_the_download_unless_a_repository_is_named() throws Exception {
        Path settings = settings("*", "other");
        install("mvn");

        assertThat(mvnw())
                .contains("mvn -s " + settings, "org.apache.maven:apache-maven:")
                .doesNotContain("wget");
        variables.put("MVNW_REPOURL", "https://named.invalid");
        assertThat(mvnw()).contains("wget --quiet https://named.invalid/org/apache/maven/apache-maven/");
    }

    private Path settings(String first, String second) throws IOException {
        variables.put("SECOND", "second.invalid");
        return Files.writeString(
                Files.createDirectory(home.resolve(".m2")).resolve("settings.xml"), """
                <settings><mirrors>
                  <!-- <mirror><mirrorOf>central</mirrorOf><url>https://commented-out.invalid</url></mirror> -->
                  <mirror>
                    <url>https://first.invalid/</url>
                    <mirrorOf>%s</mirrorOf>
                  </mirror>
                  <!-- Another comment. -->
                  <mirror><mirrorOf>%s</mirrorOf><url>https://${env.SECOND}</url></mirror>
                </mirrors></settings>
                """.formatted(first, second));
    }

    private void install(String tool) throws IOException {
        script(tool, "echo " + tool + " \"$@\"\nexit 1");
    }

    private void script(String name, String text) throws IOException {
        Path script = Files.writeString(home.resolve(name), "#!/bin/sh\n" + text + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    private String mvnw(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("./mvnw"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", home.toString(), "PATH", home.toString()));
        builder.environment().putAll(variables);
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
