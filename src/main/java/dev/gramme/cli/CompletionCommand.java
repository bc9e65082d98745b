package dev.gramme.cli;

import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/**
 * {@code gramme completion}: prints a shell completion script. Picocli generates the one for Bash and zsh; the one for
 * fish is built here from the same model of the commands.
 */
@Command(
        name = "completion",
        description = {
            "Print a completion script for a shell.",
            "Bash: eval \"$(gramme completion bash)\". Zsh: source <(gramme completion zsh). Fish: gramme completion"
                    + " fish | source. Add the line to your shell's startup file to make it permanent."
        })
final class CompletionCommand extends Subcommand {
    private enum Shell {
        BASH,
        ZSH,
        FISH
    }

    @Parameters(index = "0", paramLabel = "SHELL", description = "bash, zsh or fish.")
    private Shell shell = Shell.BASH;

    @Override
    public Integer call() {
        CommandLine own = Objects.requireNonNull(spec).commandLine();
        CommandLine root = own.getParent();
        String script = switch (shell) {
            // The script for Bash sets up Bash's completion in zsh by itself.
            case BASH, ZSH -> AutoComplete.bash("gramme", root);
            case FISH -> fish(root, "__fish_use_subcommand");
        };
        own.getOut().print(script);
        own.getOut().flush();
        return ExitStatus.OK;
    }

    /**
     * Returns the {@code complete} lines for the options of a command and, recursively, for its subcommands.
     *
     * @param condition the fish expression that is true while the user types the arguments of this command
     */
    private static String fish(CommandLine command, String condition) {
        StringBuilder lines = new StringBuilder();
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (!option.hidden()) {
                lines.append("complete -c gramme -n '").append(condition).append('\'');
                for (String name : option.names()) {
                    lines.append(name.startsWith("--") ? " -l " : " -s ").append(name.replaceFirst("^--?", ""));
                }
                lines.append(option.arity().max() == 0 ? "" : " -r")
                        .append(" -d '")
                        .append(quoted(option.description()))
                        .append("'\n");
            }
        }
        command.getSubcommands().forEach((name, below) -> {
            String[] description = below.getCommandSpec().usageMessage().description();
            lines.append("complete -c gramme -f -n '")
                    .append(condition)
                    .append("' -a ")
                    .append(name)
                    .append(" -d '")
                    .append(quoted(description))
                    .append("'\n")
                    .append(fish(below, "__fish_seen_subcommand_from " + name));
        });
        return lines.toString();
    }

    /** The first sentence, for a string in single quotes. */
    private static String quoted(String[] description) {
        String text = description.length == 0 ? "" : description[0];
        int end = text.indexOf(". ");
        return (end < 0 ? text : text.substring(0, end + 1))
                .replace("\\", "\\\\")
                .replace("'", "\\'");
    }
}
