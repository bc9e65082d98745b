package dev.gramme.cli;

import dev.gramme.testing.GeneratedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The manual's table of commands comes from their help texts. */
class CommandsPageTest {
    @Test
    void the_page_lists_every_command_with_its_purpose() throws IOException {
        new GeneratedTable(Path.of("docs/reference/cli.md"), List.of("command", "purpose"))
                .assertHas(rows(Main.commandLine()));
    }

    private static Stream<List<String>> rows(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.usageMessage().hidden() || spec.helpCommand()) {
            return Stream.empty();
        }
        if (!command.getSubcommands().isEmpty()) {
            return command.getSubcommands().values().stream().distinct().flatMap(CommandsPageTest::rows);
        }
        String name = spec.qualifiedName().replaceFirst("^gramme ", "");
        return Stream.of(List.of("`" + name + "`", spec.usageMessage().description()[0]));
    }
}
