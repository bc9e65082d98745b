package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.Terminal.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Commands about the command line itself. */
class GeneralCommandsTest {
    @Test
    void version_prints_the_same_as_the_option() {
        Run run = Terminal.run("version");
        assertThat(run.status()).isZero();
        assertThat(run.out())
                .startsWith("gramme ")
                .isEqualTo(Terminal.run("--version").out());
    }

    @Test
    void the_command_line_the_example_and_the_manual_name_the_version_of_the_build() {
        String version = Terminal.run("version").out().strip().substring("gramme ".length());
        assertThat(Path.of("pom.xml")).content().contains("\n  <version>" + version + "</version>");
        assertThat(Path.of("examples/shop/pom.xml")).content().contains("<gramme.version>" + version + "<");
        assertThat(Path.of("docs/develop/java-client.md")).content().contains("<version>" + version + "<");
    }

    @Test
    void help_explains_a_command() {
        assertThat(Terminal.run("help").out()).contains("Commands:", "completion");
        assertThat(Terminal.run("help", "put").out())
                .isEqualTo(Terminal.run("put", "--help").out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void completion_knows_all_commands_and_their_options(String shell) {
        Run run = Terminal.run("completion", shell);
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("explain", "cluster", "commit", "idempotency-key");
    }

    @Test
    void completion_for_an_unknown_shell_names_the_known_ones() {
        Run run = Terminal.run("completion", "tcsh");
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("BASH, ZSH, FISH");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cluster", "bucket", "tls"})
    void without_a_command_the_help_lists_them(String group) {
        Run run = group.isEmpty() ? Terminal.run() : Terminal.run(group);
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).startsWith("gramme: Missing required subcommand").contains("Commands:");
    }

    @Test
    void a_wrong_argument_is_reported_without_the_whole_help() {
        Run run = Terminal.run("server", "--replicas");
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("--replicas", "'gramme server --help'").hasLineCount(2);
    }

    @Test
    void a_short_flag_means_the_same_in_all_commands() {
        Map<String, Set<String>> used = new TreeMap<>();
        addShortFlags(Main.commandLine(), used);
        assertThat(used)
                .isEqualTo(Map.of(
                        "-u", Set.of("--url"),
                        "-w", Set.of("--watch"),
                        "-y", Set.of("--yes"),
                        "-c", Set.of("--context", "--show-context"),
                        "-f", Set.of("--file"),
                        "-t", Set.of("--content-type"),
                        "-h", Set.of("--help"),
                        "-V", Set.of("--version")));
    }

    @Test
    void the_help_shows_a_list_with_commas() {
        assertThat(Terminal.run("tls", "init", "--help").out()).contains("--hosts=HOST[,HOST...]");
        assertNoPatterns(Main.commandLine());
    }

    private static void assertNoPatterns(CommandLine command) {
        assertThat(command.getUsageMessage()).doesNotContain("[ *");
        command.getSubcommands().values().forEach(GeneralCommandsTest::assertNoPatterns);
    }

    private static void addShortFlags(CommandLine command, Map<String, Set<String>> used) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.shortestName().length() == 2) {
                used.computeIfAbsent(option.shortestName(), name -> new TreeSet<>())
                        .add(option.longestName());
            }
        }
        command.getSubcommands().values().forEach(below -> addShortFlags(below, used));
    }

    @Test
    void an_argument_that_begins_with_an_at_sign_is_taken_as_it_is() throws IOException {
        try (FakeNode node = new FakeNode()) {
            Terminal.run("put", "b", "@docs", "@@anna", "--url", node.url());
            assertThat(node.uris()).containsExactly("PUT /v1/kv/b/%40docs");
            assertThat(node.asked.getFirst().body()).isEqualTo("@@anna");
        }
    }

    @Test
    void a_value_that_looks_like_an_option_is_refused_with_the_way_to_write_it() {
        Terminal.Run run = Terminal.run("put", "b", "k", "-Xmx1g");
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains("write -- before the arguments");
    }
}
