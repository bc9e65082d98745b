package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.protocol.migration.CopyPosition;
import dev.gramme.protocol.migration.LiveCopy;
import dev.gramme.protocol.migration.LiveSource;
import dev.gramme.protocol.migration.TableReader;
import dev.gramme.protocol.migration.TableRepair;
import dev.gramme.tools.rest.RestClient.RequestFailedException;
import dev.gramme.tools.rest.Retries;
import dev.gramme.tools.table.SourceTable;
import dev.gramme.tools.table.TableClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs the decisions, requests and stored positions of {@code import --follow} against an {@link AwsModel}, in its
 * time. It may be killed at any request, write or save, and is started again, as it is when it gives up.
 */
final class SimulatedImport implements LiveCopy.Effects, TableReader {
    private static final List<String> KEY_NAMES = List.of("id");
    private static final long GIVE_UP_MILLIS = 120_000;
    private static final long ROUND_MILLIS = 250;
    private static final int MAX_ROUNDS = 2_000;

    private static final class Killed extends RuntimeException {}

    final NavigableMap<Item, Item> target = new TreeMap<>(Comparator.comparing(Item::toString));
    final Random random;
    final AwsModel aws;
    final SourceFaults faults;
    LiveSource source;
    String saved;
    LiveCopy copy;
    boolean isMortal;
    boolean finishes;
    int suspendedHours;
    long units;

    SimulatedImport(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        aws = new AwsModel(random);
        faults = new SourceFaults(aws, random);
        source = sourceBehind(faults);
        aws.passHours(random.nextBoolean() ? 0 : 30);
        saved = CopyPositions.text(LiveCopy.begin(source, true, aws.nowMillis));
        isMortal = true;
    }

    LiveSource sourceBehind(TableClient.Transport transport) {
        TableClient client = new TableClient(transport, "orders", "the source", () -> {
            mayDie(1_500);
            long beganMillis = aws.nowMillis;
            return new Retries(0, failure -> aws.nowMillis - beganMillis < GIVE_UP_MILLIS);
        });
        return new SourceTable(client, KEY_NAMES, 4, 4, used -> units += used);
    }

    void rounds(int count) {
        for (int i = 0; i < count && !isFinished(); i++) {
            try {
                if (copy == null) {
                    copy = new LiveCopy(source, KEY_NAMES, this, CopyPositions.parse(saved));
                }
                aws.step(isMortal && random.nextInt(40) == 0 ? AwsModel.HOUR / 3 : ROUND_MILLIS);
                if (finishes) {
                    copy.finishingRound(new TableRepair(source, this, target::size, KEY_NAMES, this, compared -> {}));
                } else {
                    copy.round();
                }
            } catch (Killed e) {
                copy = null;
            } catch (RequestFailedException e) {
                aws.seen.add("gave up");
                copy = null;
            }
        }
    }

    private boolean isFinished() {
        return copy != null && CopyPositions.parse(saved).isFinished();
    }

    /** Stops the writers and disables the stream. */
    void cutOver() {
        aws.status = aws.status.equals("ENABLED") ? "DISABLING" : aws.status;
        runToEnd();
        assertThat(aws.status).isEqualTo("DISABLED");
    }

    /** Stops the writers, and starts the command again with {@code --finish}. */
    void finish() {
        aws.stopWriters();
        finishes = true;
        copy = null;
        runToEnd();
    }

    private void runToEnd() {
        for (int i = 0; !CopyPositions.parse(saved).isFinished(); i++) {
            assertThat(i).as("the import does not end").isLessThan(MAX_ROUNDS);
            rounds(1);
        }
        assertThat(target)
                .as("the import has reported success without all writes")
                .isEqualTo(aws.items.values().stream()
                        .collect(Collectors.toMap(item -> item.only(KEY_NAMES), item -> item)));
    }

    private void mayDie(int oneIn) {
        if (isMortal && random.nextInt(oneIn) == 0) {
            aws.seen.add("killed");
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
        mayDie(60);
        saved = CopyPositions.text(position);
        mayDie(60);
    }

    @Override
    public List<Item> read(List<Item> keys) {
        return keys.stream().map(target::get).filter(Objects::nonNull).toList();
    }

    /** The first segment has all items. */
    @Override
    public Items scan(int segment, Item afterKey) {
        List<Item> page = (afterKey.equals(Item.EMPTY) ? target : target.tailMap(afterKey, false))
                .values().stream().limit(segment == 0 ? 50 : 0).toList();
        return new Items(page, page.isEmpty() ? null : page.getLast().only(KEY_NAMES));
    }
}
