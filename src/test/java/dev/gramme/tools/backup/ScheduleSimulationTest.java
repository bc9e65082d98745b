package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.api.backup.BackupList;
import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.tools.backup.chain.BlockReader;
import dev.gramme.tools.backup.chain.Chain;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.EncryptionKey;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.location.MemoryLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs three weeks of backups with {@code --keep 3d}, with kills, purges, damage, wrong clocks and a lost cluster. The
 * seed decides the data and the faults, but not the order of the command's threads. {@code -Dschedules} sets the number
 * of seeds.
 */
@Tag("slow")
class ScheduleSimulationTest {
    private static final Duration INTERVAL = Duration.ofHours(6);
    private static final int RUNS = 84;
    private static final Retention RETENTION = new Retention(Duration.ofDays(3), 3, false);

    private record Made(Instant time, Map<Key, VersionSet> states, List<String> files) {}

    private final MemoryLocation store = new MemoryLocation();
    private final SortedMap<String, Made> made = new TreeMap<>();
    private final Set<String> beforeLoss = new TreeSet<>();
    private final Set<String> damaged = new TreeSet<>();
    private volatile Instant now = Instant.parse("2027-01-01T00:00:00Z");
    private Archive archive;
    private FakeBackupNode node;
    private Random random;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("schedules", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void every_backup_that_is_listed_as_good_restores_exactly(int seed, @TempDir Path directory) throws Exception {
        random = new Random(Hashes.mix(seed));
        store.clock = () -> now;
        archive = new Archive(
                store,
                seed % 2 == 0 ? EncryptionKey.read(Files.writeString(directory.resolve("key"), "k".repeat(32))) : null);
        int lossAt = RUNS / 2 + random.nextInt(RUNS / 4);
        try (FakeBackupNode started = new FakeBackupNode(2, 2_000)) {
            node = started;
            change(300);
            for (int run = 0; run < RUNS; run++) {
                if (run == lossAt) {
                    loseCluster();
                }
                change(random.nextInt(10) == 0 ? 80 : random.nextInt(8));
                backUp(/* withFaults= */ true);
                if (random.nextInt(15) == 0) {
                    damage();
                }
                if (run % 12 == 11) {
                    checkListed();
                }
            }
            assertThat(made.size() - Manifest.names(archive).size())
                    .as("removed backups")
                    .isGreaterThan(10);
        }
    }

    private void change(int count) {
        for (int i = 0; i < count; i++) {
            Key key = Key.of(
                    "b" + random.nextInt(3),
                    new FullName(Bytes.utf8("k" + random.nextInt(20)), Bytes.utf8(random.nextBoolean() ? "s" : "")),
                    2);
            if (node.states.containsKey(key) && node.states.get(key).values().isEmpty()) {
                node.forget(key);
            } else if (random.nextInt(8) == 0) {
                node.put(key, Content.delete());
            } else {
                node.putRandom(key, random);
            }
        }
    }

    private void backUp(boolean withFaults) throws Exception {
        now = now.plus(INTERVAL);
        int fault = withFaults ? random.nextInt(16) : -1;
        InstantSource wrong = InstantSource.offset(store.clock, Duration.ofDays(random.nextBoolean() ? 30 : -30));
        // The cluster's clock goes wrong only after the loss. Two wrong clocks together would be believed.
        node.clock = fault == 0 && !beforeLoss.isEmpty() ? wrong : store.clock;
        InstantSource local = fault == 0 && beforeLoss.isEmpty() ? wrong : store.clock;
        store.changesLeft.set(fault > 11 ? random.nextInt(22) : Integer.MAX_VALUE);
        try (Location.Lock lock = store.tryLock()) {
            Manifest manifest = new BackupJob(node.client(), archive, false, 4, local)
                    .job(lock, BackupJob.Snapshot.IF_STRONG_BUCKETS, false, /* keep= */ null)
                    .manifest();
            new Pruning(archive, lock).run(manifest, RETENTION);
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("killed");
        }
        store.changesLeft.set(Integer.MAX_VALUE);
        List<String> names = Manifest.names(archive);
        if (!names.isEmpty() && !made.containsKey(names.getLast())) {
            List<String> files = new ArrayList<>();
            for (BackupManifest.File file : Archives.last(archive).manifest().files()) {
                files.addAll(Chain.open(new BlockReader(archive), file).names());
            }
            made.put(names.getLast(), new Made(now, new TreeMap<>(node.states), files));
        }
        assertThat(made).allSatisfy((name, backup) -> {
            if (beforeLoss.contains(name) || backup.time.plus(RETENTION.age()).isAfter(now)) {
                assertThat(names).contains(name);
            }
        });
    }

    private void loseCluster() throws Exception {
        backUp(/* withFaults= */ false);
        beforeLoss.addAll(Manifest.names(archive));
        String lastGood = made.lastKey();
        node.wipe("2");
        for (int writes : List.of(1, 300)) {
            change(writes);
            backUp(/* withFaults= */ false);
            assertThatThrownBy(() -> new BackupChoice(archive).named(null))
                    .hasMessageContaining("--backup " + lastGood);
        }
        Archives.states(Archives.open(archive, lastGood)).forEach(node::put);
        new FirstRestoreMarker(node.client(), FirstRestoreMarker.nameOf("demo", "1")).recordCompletion(null);
        backUp(/* withFaults= */ false);
        assertThat(new BackupChoice(archive).named(null).manifest().name()).isEqualTo(made.lastKey());
    }

    /** Damages a file of a new backup, and then verifies that backup, as an operator's regular check would. */
    private void damage() throws Exception {
        backUp(/* withFaults= */ false);
        StoredBackup backup = Archives.last(archive);
        List<String> chain = Chain.open(
                        new BlockReader(archive), backup.manifest().files().get(random.nextInt(2)))
                .names();
        int kind = random.nextInt(5);
        String file =
                kind == 0 ? Manifest.file(made.lastKey()) : DataFiles.FOLDER + chain.get(random.nextInt(chain.size()));
        damaged.add(file.replace(DataFiles.FOLDER, ""));
        if (kind == 1) {
            store.delete(file);
        } else {
            store.flip(file, (long) (random.nextDouble() * store.find(file).bytes()));
        }
        assertThat(Archives.isSound(backup)).isEqualTo(kind == 0);
        Map<Key, VersionSet> left = Archives.states(backup);
        assertThat(node.states.entrySet().containsAll(left.entrySet()))
                .as("nothing outdated comes back")
                .isTrue();
        assertThat(backup.losses().stream()
                        .mapToLong(RestoreResult.Lost::records)
                        .sum())
                .isEqualTo(node.states.size() - left.size());
        backUp(/* withFaults= */ false);
        assertThat(Archives.isSound(Archives.last(archive)))
                .as("the next backup is sound")
                .isTrue();
    }

    private void checkListed() throws Exception {
        for (BackupList.Listed each : new BackupHistory(archive).list().backups()) {
            assertThat(each.complete())
                    .as(each.backup())
                    .isEqualTo(Collections.disjoint(damaged, made.get(each.backup()).files));
            if (each.complete()) {
                assertThat(Archives.states(Archives.open(archive, each.backup())))
                        .as(each.backup())
                        .isEqualTo(made.get(each.backup()).states);
            }
        }
    }
}
