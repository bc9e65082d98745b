package dev.gramme.sim.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The simulator excuses nothing that the manual does not admit. */
class ExcuseTest {
    /** Each begins with its heading. */
    private final List<String> entries = Stream.of(
                    Files.readString(Path.of("docs/internals/rare-cases.md")).split("\n### "))
            .skip(1)
            .toList();

    ExcuseTest() throws IOException {}

    @Test
    void the_exemptions_are_the_entries_of_the_manual() {
        assertThat(entries)
                .map(entry -> entry.lines().findFirst().orElseThrow())
                .containsExactlyElementsOf(
                        Stream.of(Exemption.values()).map(Exemption::heading).toList());
    }

    @Test
    void each_excuse_names_an_entry_that_gives_its_reason() {
        for (Excuse excuse : Excuse.values()) {
            assertThat(entries)
                    .as("the entry for %s", excuse)
                    .filteredOn(entry -> entry.startsWith(excuse.exemption().heading() + '\n'))
                    .singleElement()
                    .asString()
                    .contains("*Reason:*");
        }
    }
}
