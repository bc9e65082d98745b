package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TextTableTest {
    @Test
    void columns_are_aligned_and_lines_have_no_trailing_blanks() {
        TextTable table =
                new TextTable().row("NODE", "STATE").row("a-long-name", 1).row("é", "");

        assertThat(table.toString()).isEqualTo("""
            NODE         STATE
            a-long-name  1
            é
            """);
    }
}
