package dev.gramme.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table in the manual whose rows come from the code. It is found by the titles of its columns. */
public record GeneratedTable(Path page, List<String> columns) {
    /** Compares the table with these rows or, with {@code -Dwrite=true}, writes them into it. */
    public void assertHas(Stream<List<String>> rows) throws IOException {
        String text = Files.readString(page);
        String head = line(columns) + "|---".repeat(columns.size()) + "|\n";
        assertThat(text).containsOnlyOnce(head);
        int start = text.indexOf(head) + head.length();
        int end = (text + "\n").indexOf("\n\n", start - 1) + 1;
        String expected = rows.map(GeneratedTable::line).collect(Collectors.joining());
        if (Boolean.getBoolean("write")) {
            Files.writeString(page, text.substring(0, start) + expected + text.substring(end));
        } else {
            assertThat(text.substring(start, end))
                    .as("run this test with -Dwrite=true to update %s", page)
                    .isEqualTo(expected);
        }
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
