package dev.gramme.protocol.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionChoiceTest {

    @ParameterizedTest
    @CsvSource({"'', '', false, 012", "'', 1, false, 012", "'', 1, true, 1", "'', '', true, ''", "0, 12, false, 12"})
    void only_lost_partitions_are_restored_on_request_or_if_others_are_outdated(
            String outdated, String lost, boolean wantsOnlyLost, String restored) {
        PartitionChoice choice = PartitionChoice.of(digits(outdated), digits(lost), wantsOnlyLost);

        assertThat(digits("012").stream().filter(choice::includes)).containsExactlyElementsOf(digits(restored));
    }

    @ParameterizedTest
    @CsvSource({"01, '', false, 01", "01, 12, false, 1", "01, 12, true, 1"})
    void nothing_is_restored_if_deleted_values_could_return(
            String outdated, String lost, boolean wantsOnlyLost, String named) {
        PartitionChoice choice = PartitionChoice.of(digits(outdated), digits(lost), wantsOnlyLost);

        assertThat(choice).isEqualTo(new PartitionChoice.Outdated(digits(named)));
        assertThat(digits("012")).noneMatch(choice::includes);
    }

    private static List<Integer> digits(String text) {
        return text.chars().mapToObj(digit -> digit - '0').toList();
    }
}
