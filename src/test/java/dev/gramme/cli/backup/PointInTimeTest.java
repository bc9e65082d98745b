package dev.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Terminal;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PointInTimeTest {
    private static final ZoneId ROME = ZoneId.of("Europe/Rome");

    @ParameterizedTest
    @CsvSource({
        "2027-01-12 14:00, 2027-01-12T13:00:00Z",
        "2027-01-12, 2027-01-11T23:00:00Z",
        "2027-01-12T14:00:30.5Z, 2027-01-12T14:00:30.500Z",
        "2027-01-12 14:00 -05:00, 2027-01-12T19:00:00Z",
        "2027-01-12 14:00 Asia/Tokyo, 2027-01-12T05:00:00Z",
        "2027-10-31 02:30, 2027-10-31T00:30:00Z",
        "2027-03-28 02:30, 2027-03-28T00:30:00Z"
    })
    void a_time_is_local_unless_it_has_a_zone_and_is_the_earlier_one_when_clocks_change(String text, Instant meant) {
        assertThat(PointInTime.parse(text, ROME).toInstant()).isEqualTo(meant);
    }

    @Test
    void the_printed_end_of_a_backup_is_not_before_its_end() {
        assertThat(PointInTime.format(Instant.parse("2027-01-12T13:00:00.2Z"), ROME))
                .isEqualTo("2027-01-12 14:00:01 Europe/Rome");
    }

    @ParameterizedTest
    @CsvSource({
        "restore --from x --at yesterday, --at must be a time",
        "restore --from x --at 2027-02-30, --at must be a time",
        "restore --from x --as b, requires --bucket",
        "restore --from x --bucket b --as b, must differ",
        "backup --to x --keep 7, with its unit",
        "backup --to x --every 0s, with its unit"
    })
    void an_unclear_time_or_name_is_refused(String line, String message) {
        Terminal.Run run = Terminal.run(line.split(" "));
        assertThat(run.status()).isEqualTo(ExitStatus.USAGE);
        assertThat(run.err()).contains(message);
    }
}
