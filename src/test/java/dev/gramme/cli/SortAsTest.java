package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sort keys that are stored can't be changed, so these conversions must stay as they are. */
class SortAsTest {
    @ParameterizedTest
    @CsvSource({
        "TEXT, 9, 9",
        "NUMBER, 0, 00000000000000000000",
        "NUMBER, +042, 00000000000000000042",
        "NUMBER, 18446744073709551615, 18446744073709551615",
        "NUMBER, 9.50, 00000000000000000009.5",
        "NUMBER, 1e2, 00000000000000000100",
        "NUMBER, 10.0, 00000000000000000010",
        "NUMBER, -0.0, 00000000000000000000",
        "NUMBER, -1, 0-99999999999999999999",
        "NUMBER, -.25, 0-99999999999999999999.75",
        "EPOCH, 2026013112, 2034-03-15T05:25:12.000Z",
        "TIME, 1701011200, 2023-11-26T15:06:40.000Z",
        "TIME, 2026, 2026-01-01T00:00:00.000Z",
        "TIME, 2026-07, 2026-07-01T00:00:00.000Z",
        "TIME, 2026-01-31, 2026-01-31T00:00:00.000Z",
        "TIME, 2026-01-31 12:00, 2026-01-31T12:00:00.000Z",
        "TIME, 2026-01-31t12:00:00.5z, 2026-01-31T12:00:00.500Z",
        "TIME, 2026-01-31T00:30+01:00, 2026-01-30T23:30:00.000Z",
        "TIME, 2026-01-31 12:00:00 -0530, 2026-01-31T17:30:00.000Z",
        "TIME, 2026-01-31 12:00:00.123999+02, 2026-01-31T10:00:00.123Z",
        "TIME, 2026-01-31 12:00:00 UTC, 2026-01-31T12:00:00.000Z",
        "TIME, 1769860800, 2026-01-31T12:00:00.000Z",
        "TIME, 1769860800007, 2026-01-31T12:00:00.007Z",
    })
    void a_text_becomes_a_sort_key_that_converts_to_itself(SortAs kind, String text, String sortKey) {
        assertThat(kind.convert(text)).isEqualTo(sortKey);
        assertThat(kind.convert(sortKey)).isEqualTo(sortKey);
    }

    @ParameterizedTest
    @CsvSource({
        "NUMBER, '1,5', without separators",
        "NUMBER, 1e999999999, at most 20 digits",
        "NUMBER, -1e20, at most 20 digits",
        "NUMBER, 100000000000000000000, at most 20 digits",
        "TIME, 31.01.2026, Write it as 2026-01-31",
        "TIME, 20260131, Write it as 2026-01-31",
        "TIME, 2026-02-30, not a time that exists",
        "TIME, 2026-01-31T12:00+25:00, not a time that exists",
        "TIME, 9999-12-31T23:30-01:00, years 0000 to 9999",
    })
    void a_text_of_another_kind_is_refused_with_a_remedy(SortAs kind, String text, String remedy) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> kind.convert(text))
                .withMessageStartingWith("'" + text + "' is not")
                .withMessageContaining(remedy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026013112", "1999123123", "2601311200"})
    void digits_that_are_both_a_date_and_unix_time_are_refused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SortAs.TIME.convert(text))
                .withMessageContainingAll("ambiguous", "--sort-as epoch");
    }

    @Test
    void the_sort_keys_of_numbers_have_the_order_of_the_numbers() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            BigDecimal one = number(random);
            BigDecimal other = number(random);
            String key = SortAs.NUMBER.convert(one.toString());

            assertThat(Integer.signum(key.compareTo(SortAs.NUMBER.convert(other.toString()))))
                    .as("%s and %s", one, other)
                    .isEqualTo(one.compareTo(other));
            assertThat(SortAs.NUMBER.convert(key)).isEqualTo(key);
        }
    }

    private static BigDecimal number(Random random) {
        return BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(-1, 4));
    }
}
