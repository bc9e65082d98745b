package dev.gramme.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.index.Entries;
import java.math.BigDecimal;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonNumberTest {
    /** Few digits and small exponents, so that many pairs are equal. */
    private static String anyNumber(Random random) {
        List<String> wholes = List.of("0", "1", "10", "12", "100", "120");
        List<String> fractions = List.of("", "", ".0", ".1", ".10", ".012", ".2", ".000000000000000000000001");
        List<String> exponents = List.of("", "", "e0", "E1", "e+2", "e-1", "e-02", "e21", "e999999999", "e-999999999");
        return (random.nextInt(3) == 0 ? "-" : "")
                + wholes.get(random.nextInt(wholes.size()))
                + fractions.get(random.nextInt(fractions.size()))
                + exponents.get(random.nextInt(exponents.size()));
    }

    @Test
    void numbers_compare_by_their_values_and_indexes_agree() {
        Random random = new Random(1);
        int equalPairs = 0;
        for (int i = 0; i < 20_000; i++) {
            String one = anyNumber(random);
            String other = anyNumber(random);
            int order = new BigDecimal(one).compareTo(new BigDecimal(other));
            equalPairs += order == 0 && !one.equals(other) ? 1 : 0;

            assertThat(List.of(
                            Integer.signum(JsonNumber.parse(one).compareTo(JsonNumber.parse(other))),
                            Integer.signum(sortKey(one).compareTo(sortKey(other)))))
                    .as("%s and %s", one, other)
                    .containsOnly(order);
            assertThat(List.of(
                            JsonValues.identity(one).equals(JsonValues.identity(other)),
                            Entries.keyOf(List.of(Bytes.utf8(one))).equals(Entries.keyOf(List.of(Bytes.utf8(other))))))
                    .as("%s and %s", one, other)
                    .containsOnly(order == 0);
        }
        assertThat(equalPairs).isGreaterThan(100);
    }

    private static Bytes sortKey(String number) {
        return Entries.beginningOfSortKeys(Bytes.utf8(number), true);
    }

    @Test
    void an_exponent_may_have_any_size() {
        String nines = "9".repeat(900);

        assertThat(JsonNumber.parse("10e" + nines)).isEqualTo(JsonNumber.parse("1e1" + "0".repeat(900)));
        assertThat(JsonNumber.parse("1e-" + nines))
                .isStrictlyBetween(JsonNumber.parse("-0e" + nines), JsonNumber.parse("1e-999999999"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", ".5", "+1", "01", "1.", "1e", "1 ", "\"1\"", "NaN"})
    void other_texts_are_no_numbers(String text) {
        assertThat(JsonNumber.parse(text)).isNull();
    }

    @Test
    void texts_have_the_order_of_their_utf_8_as_in_indexes() {
        List<String> texts = List.of("", "a", "ab", "b", "é", "\uffff", "😀");
        for (String one : texts) {
            for (String other : texts) {
                assertThat(Integer.signum(JsonValues.compareTexts(one, other)))
                        .isEqualTo(Integer.signum(Entries.beginningOfSortKeys(Bytes.utf8(one), false)
                                .compareTo(Entries.beginningOfSortKeys(Bytes.utf8(other), false))));
            }
        }
    }
}
