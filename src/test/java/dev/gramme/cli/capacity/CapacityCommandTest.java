package dev.gramme.cli.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.CapacityReport;
import dev.gramme.api.CapacityReport.Row;
import dev.gramme.cli.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class CapacityCommandTest {
    @Test
    void the_table_has_what_clients_felt_next_to_each_result() {
        Row load = new Row("load", 12_345.6, "keys/s", 16.2, 8_100L);
        Row restart = new Row("restart", 2.54, "s", 2.54, null);
        assertThat(CapacityCommand.text(new CapacityReport(200_000, 100, List.of(load, restart))))
                .isEqualToIgnoringWhitespace("""
                        MEASURED  RESULT          SECONDS  CLIENTS' P99 MS
                        load      12346   keys/s  16.2     8.1
                        restart   2.5     s       2.5      -
                        """);
    }

    @Test
    void each_part_is_named_as_in_the_help() {
        String parts = "load,idle,reads,restart,scrub,backup,deletes,rebuild,busy-rebuild";
        assertThat(Terminal.run("capacity", "--only", parts, "--rate", "0").err())
                .contains("--rate must be from 1 to 10000, not 0");
        assertThat(Terminal.run("capacity", "--only", "idle-rebuild").err()).contains("busy-rebuild");
    }

    @Test
    void too_few_keys_are_refused_before_anything_starts() {
        StringWriter errors = new StringWriter();
        CommandLine command = new CommandLine(new CapacityCommand()).setErr(new PrintWriter(errors));
        assertThat(command.execute("--keys", "10")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(errors.toString()).contains("--keys must be from 1000 to 100000000, not 10");
    }
}
