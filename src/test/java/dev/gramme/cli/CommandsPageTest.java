package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The manual's table of commands names exactly those that {@code gramme --help} shows. */
class CommandsPageTest {
    private static final Pattern NAME = Pattern.compile("`([a-z-]+)`");

    @Test
    void the_page_lists_every_command() throws IOException {
        String page = Files.readString(Path.of("docs/reference/cli.md"));
        String table = page.split("\n## Commands\n")[1].split("\n## ")[0];
        List<String> commands = Main.commandLine().getSubcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden() && !command.helpCommand())
                .map(CommandSpec::name)
                .toList();

        assertThat(NAME.matcher(table).results().map(name -> name.group(1)))
                .containsExactlyInAnyOrderElementsOf(commands);
    }
}
