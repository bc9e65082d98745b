package dev.gramme.it.deployment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The commands on one page of the manual, so that the tests run what users read. */
enum Manual {
    DEPLOYMENT("docs/operate/deployment.md"),
    DYNAMODB("docs/develop/dynamodb.md"),
    KUBERNETES("docs/operate/kubernetes.md");

    private static final Pattern BLOCK = Pattern.compile("(?s)```console\n(.*?)```");

    private final Path page;

    Manual(String page) {
        this.page = Path.of(page);
    }

    /** Returns the first command that contains the text. */
    String command(String text) {
        return block(text)
                .lines()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
    }

    /** Returns all commands of the first example that contains the text, one per line and without comments. */
    String block(String text) {
        try {
            return BLOCK.matcher(Files.readString(page))
                    .results()
                    .map(block -> commandsOf(block.group(1)))
                    .filter(commands -> commands.contains(text))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(page + " has no command with: " + text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String commandsOf(String block) {
        List<String> commands = block.lines()
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2).replaceFirst(" +# .*", ""))
                .toList();
        return String.join("\n", commands);
    }
}
