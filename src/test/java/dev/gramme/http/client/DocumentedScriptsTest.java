package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.FakeNode;
import dev.gramme.cli.FakeNode.Reply;
import dev.gramme.http.RestServer;
import dev.gramme.testing.JavaScript;
import dev.gramme.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the script in docs/develop/other-languages.md while its first node is down. A comment {@code => x} is a line
 * of output.
 */
@Tag("slow")
class DocumentedScriptsTest {
    @Test
    void the_example_prints_what_it_says(@TempDir Path directory) throws Exception {
        Prerequisites.requirePrograms("node");
        String code = matches("(?s)```js\n(.*?)```", Files.readString(Path.of("docs/develop/other-languages.md")))
                .getFirst();
        for (String file : List.of("gramme.js", "package.json")) {
            Files.copy(Path.of("examples", file), directory.resolve(file));
        }
        try (RestServer server = new RestServer(directory.resolve("data"));
                FakeNode down = new FakeNode().answering(Reply.lost())) {
            Path script = Files.writeString(
                    directory.resolve("example.js"),
                    code.replace("http://127.0.0.1:8081", down.url()).replace("http://127.0.0.1:8082", server.url()));

            String printed = JavaScript.run(directory, List.of("node", script.toString()))
                    .printed();

            assertThat(printed.lines()).isNotEmpty().containsExactlyElementsOf(matches("// => (.*)", code));
        }
    }

    private static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
