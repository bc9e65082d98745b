package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.Value;
import dev.gramme.protocol.migration.CopyPosition;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the decisions, requests and stored positions of a live migration against an {@link AwsModel}. */
class LiveCopyTest {
    private static final int SEEDS = Integer.getInteger("migration.seeds", 100);

    private static final class Killed extends RuntimeException {}

    private static final class Command implements LiveCopy.Effects {
        final Map<Item, Item> target = new HashMap<>();
        final Random random;
        final AwsModel aws;
        final SourceTable source;
        String saved;
        LiveCopy copy;
        boolean isMortal = true;
        int suspendedHours;
        long units;

        Command(long seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            aws = new AwsModel(random);
            source = new SourceTable(
                    new TableClient(aws, "orders", "the source", () -> new Retries(0, failure -> true)),
                    4,
                    used -> units += used);
            aws.passHours(random.nextBoolean() ? 0 : 30);
            saved = CopyPositions.text(LiveCopy.begin(source, true, aws.nowMillis));
        }

        void rounds(int count) {
            for (int i = 0; i < count; i++) {
                try {
                    if (copy == null) {
                        copy = new LiveCopy(source, List.of("id"), this, CopyPositions.parse(saved));
                    }
                    aws.step(isMortal && random.nextInt(8) == 0 ? AwsModel.HOUR / 6 : 0);
                    copy.round();
                } catch (Killed e) {
                    copy = null;
                }
            }
        }

        void cutOver() {
            aws.status = "DISABLING";
            for (int i = 0; !CopyPositions.parse(saved).isFinished(); i++) {
                assertThat(i).isLessThan(1_000);
                rounds(1);
            }
            assertThat(aws.status).isEqualTo("DISABLED");
            assertThat(Set.copyOf(target.values())).isEqualTo(Set.copyOf(aws.items.values()));
        }

        private void mayDie(int oneIn) {
            if (isMortal && random.nextInt(oneIn) == 0) {
                throw new Killed();
            }
        }

        @Override
        public long wallMillis() {
            return aws.nowMillis;
        }

        @Override
        public void runAll(List<Runnable> tasks) {
            if (!isMortal || random.nextBoolean()) {
                aws.passHours(suspendedHours);
                suspendedHours = 0;
            }
            List<Runnable> shuffled = new ArrayList<>(tasks);
            Collections.shuffle(shuffled, random);
            shuffled.forEach(Runnable::run);
        }

        @Override
        public void write(List<ItemChange> changes) {
            for (ItemChange change : changes) {
                mayDie(200);
                target.compute(change.key(), (key, before) -> change.item());
            }
        }

        @Override
        public void save(CopyPosition position) {
            mayDie(20);
            saved = CopyPositions.text(position);
            mayDie(20);
        }
    }

    @Test
    void the_tables_end_equal_unless_the_copy_was_away_for_most_of_a_day_and_says_so() {
        Set<String> seen = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Command command = new Command(seed);
            int hours = seed % 3 == 0 ? 18 + command.random.nextInt(16) : command.random.nextInt(10);
            try {
                command.rounds(command.random.nextInt(15));
                command.suspendedHours = hours;
                command.rounds(command.random.nextInt(15));
                command.cutOver();
                seen.add(hours >= 18 ? "equal after a long pause" : "equal");
            } catch (LiveCopy.UnsafeException e) {
                assertThat(hours).as("seed %d: %s", seed, e).isGreaterThanOrEqualTo(18);
                seen.add("refused");
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            seen.addAll(command.aws.seen);
        }
        assertThat(seen)
                .contains(
                        "equal after a long pause",
                        "refused",
                        "split",
                        "empty page before a record",
                        "ExpiredIteratorException",
                        "TrimmedDataAccessException",
                        "ResourceNotFoundException");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_quiet_table_can_be_followed_for_days_and_its_position_stays_small(boolean rollsOver) {
        Command command = new Command(1);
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
        Command command = new Command(1);
        command.isMortal = false;
        command.suspendedHours = 30;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("23 hours behind");
    }

    @Test
    void a_stream_that_was_replaced_stops_the_copy() {
        Command command = new Command(1);
        command.isMortal = false;
        command.rounds(3);
        command.aws.stream = "second";

        assertThatThrownBy(command::cutOver).hasMessageContaining("is now second");
        command.copy = null;
        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("is now second");
    }

    @Test
    void a_table_without_a_stream_does_not_pass_for_the_source_of_an_interrupted_copy() {
        Command command = new Command(1);
        command.isMortal = false;
        command.rounds(3);
        command.aws.stream = "";
        command.copy = null;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("belongs to another table");
    }

    @Test
    void a_source_may_stop_naming_its_stream_once_that_is_disabled() {
        Command command = new Command(1);
        command.rounds(3);
        command.aws.status = "DISABLING";
        command.aws.stream = "";
        command.copy = null;

        command.cutOver();
    }

    @Test
    void a_finished_rehearsal_does_not_pass_for_a_copy_of_the_next_stream() {
        Command command = new Command(1);
        command.cutOver();
        command.aws.stream = "second";
        command.copy = null;

        assertThatThrownBy(() -> command.rounds(1)).hasMessageContaining("is a finished copy");
    }

    @Test
    void a_stream_that_has_lost_recent_records_stops_the_copy() {
        Command command = new Command(1);
        command.aws.rollsOver = false;
        command.rounds(30);
        command.aws.write();
        command.aws.loseRecords();

        assertThatThrownBy(command::cutOver).hasMessageContaining("has lost recent records");
    }

    @Test
    void a_copy_begins_only_with_an_empty_table_and_an_enabled_stream() {
        Command command = new Command(1);
        assertThatThrownBy(() -> LiveCopy.begin(command.source, false, 0)).hasMessageContaining("has items");
        command.aws.status = "ENABLING";
        assertThatThrownBy(() -> LiveCopy.begin(command.source, true, 0)).hasMessageContaining("no enabled stream");
    }

    @Test
    void a_read_costs_a_unit_for_each_4_kib_and_for_each_missing_item() {
        Command command = new Command(1);
        command.aws.isWritten = false;
        Item large = new Item(Map.of("id", new Value.Text("1")));
        command.aws.items.put(1, large.with("text", new Value.Text("x".repeat(9_000))));

        command.source.read(List.of(large, new Item(Map.of("id", new Value.Text("999")))));

        assertThat(command.units).isEqualTo(4);
    }
}
