package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.Value;
import dev.gramme.protocol.migration.LiveCopy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Single situations of a live migration. {@link UnfriendlySourceTest} mixes them at random. */
class LiveCopyTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_quiet_table_can_be_followed_for_days_and_its_position_stays_small(boolean rollsOver) {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        command.aws.rollsOver = rollsOver;
        command.rounds(20);
        command.aws.isWritten = false;
        int roundsPerHour = rollsOver ? 5 : 100;
        for (int i = 0; i < 40 * roundsPerHour; i++) {
            command.aws.step(AwsModel.HOUR / roundsPerHour);
            command.rounds(1);
        }
        assertThat(command.copy.position().shards().keySet())
                .allMatch(id -> command.copy.position().shards().get(id).readUntilMillis()
                        > command.aws.nowMillis - 30 * AwsModel.HOUR);
        command.copy = null;
        command.aws.write();
        command.cutOver();
    }

    @Test
    void a_day_that_passes_just_before_the_records_are_read_stops_that_very_round() {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        command.suspendedHours = 30;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("23 hours behind");
    }

    @Test
    void an_open_shard_is_read_on_although_its_pages_have_no_next_iterator() {
        SimulatedImport command = new SimulatedImport(1);
        command.aws.rollsOver = false;
        command.faults.enabled.add(SourceFaults.Fault.NO_ITERATOR_IN_OPEN_SHARD);
        command.rounds(200);

        assertThat(CopyPositions.parse(command.saved).shards().values())
                .filteredOn(shard -> !shard.hasEnded())
                .isNotEmpty();
        command.cutOver();
    }

    @Test
    void finish_does_not_end_an_import_whose_source_is_still_written() {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        command.finishes = true;
        command.suspendedHours = 30;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("still being written");
        command.finishes = false;
        command.copy = null;
        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("23 hours behind");
        command.finish();
    }

    @Test
    void finish_deletes_nothing_for_a_source_that_may_be_another_table() {
        SimulatedImport command = new SimulatedImport(1);
        command.rounds(20);
        command.aws.passHours(30);
        command.aws.stream = "";
        command.aws.items.clear();

        assertThatThrownBy(command::finish).hasMessageContaining("may be another table");
        assertThat(command.target).isNotEmpty();
    }

    @Test
    void a_stream_that_was_replaced_stops_the_copy() {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        command.rounds(3);
        command.aws.stream = "second";

        assertThatThrownBy(command::cutOver).hasMessageContaining("is now second");
        command.copy = null;
        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("is now second");
    }

    @Test
    void a_table_without_a_stream_does_not_pass_for_the_source_of_an_interrupted_copy() {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        command.rounds(3);
        command.aws.stream = "";
        command.copy = null;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("belongs to another table");
    }

    @Test
    void a_source_may_stop_naming_its_stream_once_that_is_disabled() {
        SimulatedImport command = new SimulatedImport(1);
        command.rounds(3);
        command.aws.status = "DISABLING";
        command.aws.stream = "";
        command.copy = null;

        command.cutOver();
    }

    @Test
    void a_finished_rehearsal_does_not_pass_for_a_copy_of_the_next_stream() {
        SimulatedImport command = new SimulatedImport(1);
        command.cutOver();
        command.aws.stream = "second";
        command.copy = null;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("is a finished copy");
    }

    @Test
    void a_stream_that_has_lost_recent_records_stops_the_copy() {
        SimulatedImport command = new SimulatedImport(1);
        command.aws.rollsOver = false;
        command.rounds(30);
        command.aws.write();
        command.aws.loseRecords();

        assertThatThrownBy(command::cutOver).hasMessageContaining("has lost recent records");
        command.finish();
    }

    @Test
    void a_copy_begins_only_with_an_empty_table_and_an_enabled_stream() {
        SimulatedImport command = new SimulatedImport(1);
        command.isMortal = false;
        assertThatThrownBy(() -> LiveCopy.begin(command.source, false, 0)).hasMessageContaining("has items");
        command.aws.status = "ENABLING";
        assertThatThrownBy(() -> LiveCopy.begin(command.source, true, 0)).hasMessageContaining("no enabled stream");
    }

    @Test
    void a_read_costs_a_unit_for_each_4_kib_and_for_each_missing_item() {
        SimulatedImport command = new SimulatedImport(1);
        command.aws.isWritten = false;
        Item large = new Item(Map.of("id", new Value.Text("1")));
        command.aws.items.put(1, large.with("text", new Value.Text("x".repeat(9_000))));

        command.source.read(List.of(large, new Item(Map.of("id", new Value.Text("999")))));

        assertThat(command.units).isEqualTo(4);
    }
}
