package dev.gramme.it.measurements.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ColumnTest {
    @Test
    void a_quiet_run_gives_a_table_of_rounded_figures_without_warnings() {
        String table = Column.table(List.of(column("A", 0, 1.04, 0, 0.2)), 1_500);

        assertThat(table)
                .startsWith("|  | A |\n| --- | --: |\n| reads per second | 7,200 |\n")
                .contains("| read at 1,500/s: p50 / p99 / p99.9, ms | 1.5 / 1.5 / 120 |")
                .contains("| write at 1,500/s: p50 / p99 / p99.9, ms | none |")
                .endsWith("| highest steal, % | 0.2 |\n");
    }

    @Test
    void each_reason_to_distrust_a_column_is_named_below_the_table() {
        List<Column> columns = List.of(
                column("A", 40, 1, 0, 0), column("B", 0, 1.4, 0, 0), column("C", 0, 1, 7, 0), column("D", 0, 1, 0, 3));

        assertThat(Column.table(columns, 300).lines().filter(line -> line.matches("\\w: .*")))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("A: the machine was 40% busy"),
                        line -> assertThat(line).startsWith("B: the throughput was not steady"),
                        line -> assertThat(line).startsWith("C: requests failed"),
                        line -> assertThat(line).startsWith("D: the host took CPU time away"));
    }

    @Test
    void steal_is_a_share_of_all_cores_in_which_guests_count_once() {
        MachineTime before = MachineTime.parse("cpu  100 0 100 100 100 0 0 100 50 0");
        MachineTime after = MachineTime.parse("cpu  200 0 130 140 120 0 0 110 90 0");

        assertThat(after.stealPercentSince(before)).isEqualTo(5);
        assertThat(after.busyPercentSince(before)).isEqualTo(70);
    }

    private static Column column(String title, double busy, double drift, long failures, double steal) {
        Histogram reads = new Histogram(3);
        reads.recordValueWithCount(1_500_000, 995);
        reads.recordValueWithCount(123_000_000, 5);
        Load.Result result = new Load.Result(7_165, drift, 233, reads, new Histogram(3), failures, steal);
        return new Column(title, busy, Duration.ofMillis(1_067), 176, result, result, result, 266);
    }
}
