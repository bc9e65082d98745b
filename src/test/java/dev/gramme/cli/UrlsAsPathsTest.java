package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.runtime.settings.LocalPath;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

class UrlsAsPathsTest {
    private static final String URL = "gs://backups/gramme";
    private static final String REFUSAL = "must be a local path";
    private static final Set<String> LABELS = Set.of("FILE", "DIR");

    @Test
    void every_file_and_directory_argument_of_every_command_refuses_a_url() {
        List<List<String>> lines = new ArrayList<>();
        addLinesWithUrl(Main.commandLine(), List.of(), lines);

        assertThat(lines).contains(List.of("backup", "--to", URL), List.of("export", "name", URL));
        assertThat(lines).allSatisfy(line -> {
            String[] words = line.toArray(String[]::new);
            assertThatThrownBy(() -> Main.commandLine(words).parseArgs(words)).hasMessageContaining(REFUSAL);
        });
    }

    private static void addLinesWithUrl(CommandLine command, List<String> names, List<List<String>> lines) {
        for (ArgSpec argument : command.getCommandSpec().args()) {
            if (LABELS.contains(argument.paramLabel()) && !isCheckedAfterParsing(names, argument)) {
                List<String> line = new ArrayList<>(names);
                if (argument instanceof PositionalParamSpec positional) {
                    line.addAll(Collections.nCopies(positional.index().min(), "name"));
                } else {
                    line.add(((OptionSpec) argument).longestName());
                }
                line.add(URL);
                lines.add(line);
            }
        }
        command.getSubcommands()
                .forEach((name, below) -> addLinesWithUrl(
                        below, Stream.concat(names.stream(), Stream.of(name)).toList(), lines));
    }

    /** The next tests cover the key file and the settings. */
    private static boolean isCheckedAfterParsing(List<String> names, ArgSpec argument) {
        return argument instanceof OptionSpec option
                && (option.longestName().equals("--key")
                        || (names.contains("server") && !option.longestName().equals("--config")));
    }

    @Test
    void the_key_file_refuses_a_url() {
        assertThatThrownBy(() -> OwnSecret.ofFlag(URL)).hasMessageContaining("--key " + REFUSAL);
    }

    @Test
    void every_file_and_directory_setting_refuses_a_url(@TempDir Path directory) throws IOException {
        List<Setting<?>> paths = Settings.all().stream()
                .filter(setting -> LABELS.contains(setting.type().label()))
                .toList();
        assertThat(paths).contains(Settings.DATA, Settings.CLUSTER_KEY_FILE);
        for (Setting<?> setting : paths) {
            Path file = Files.writeString(directory.resolve("settings"), setting.name() + "=" + URL);
            assertServerRefuses(setting.flag(), URL);
            assertServerRefuses("--config", file.toString());
        }
        assertServerRefuses("--cluster-key-file", "new.key, " + URL);
    }

    private static void assertServerRefuses(String flag, String value) {
        Terminal.Run run = Terminal.run("server", "--print-config", flag, value);
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains(REFUSAL, URL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GRAMME_CONFIG server", "GRAMME_CA status"})
    void a_variable_refuses_a_url(String variableAndCommand) {
        String[] words = variableAndCommand.split(" ");
        CommandLine line =
                Main.commandLine(words[1]).setDefaultValueProvider(new EnvironmentDefaults(Map.of(words[0], URL)));
        assertThatThrownBy(() -> line.parseArgs(words[1])).hasMessageContaining(REFUSAL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"gs://b", "HTTPS://host/a", "file:///backups", "file:/backups", "s3:https://host", " s3://b"})
    void any_scheme_is_refused(String url) {
        assertThatThrownBy(() -> LocalPath.require(url)).hasMessageContaining(REFUSAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"./s3://b", "/mnt/s3:/b", "backup-12:30/full", "C:/data", "-"})
    void a_local_name_may_have_a_colon(String path) {
        assertThat(LocalPath.require(path)).isEqualTo(path);
    }
}
