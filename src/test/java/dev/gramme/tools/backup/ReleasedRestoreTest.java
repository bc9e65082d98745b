package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Version;
import dev.gramme.project.released.Release;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.KnownBuckets;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.backup.restore.Retention;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores the backups that the released versions made. */
class ReleasedRestoreTest {
    @ParameterizedTest
    @EnumSource
    void a_released_backup_is_restored_whole(Release release, @TempDir Path directory) throws IOException {
        Manifest manifest =
                Archives.last(Archives.in(release.unpack("backup", directory))).manifest();
        List<Message.KeyState> records = new ArrayList<>();
        for (BackupManifest.File file : manifest.files()) {
            new StoredBackup(Archives.in(directory), manifest)
                    .read(file, (page, bytes) -> records.addAll(page.keyStates()));
        }
        BackupContents contents = new BackupContents(
                RestoreTarget.properties(manifest.content().buckets()).values());
        records.forEach(contents::add);
        RestorePlan plan = new RestorePlan(contents, new KnownBuckets(List.of(), bucket -> false), List.of(), false);
        assertThat(plan.differences()).isEmpty();
        assertThat(plan.detours()).isEmpty();
        assertThat(plan.changes())
                .as("all buckets but the dropped ones")
                .hasSameSizeAs(manifest.content().buckets().stream()
                        .filter(bucket -> bucket.dropped() == null)
                        .toList());
        assertThat(plan.changes())
                .filteredOn(bucket -> bucket.table() != null)
                .as("nodes accept the names of the tables' buckets")
                .allMatch(bucket -> TableBuckets.fits(
                        bucket.bucket(),
                        Table.parse(bucket.bucket(), bucket.table().text())));

        MiniCluster three = new MiniCluster(3, 3);
        // Only the simulator has indexes.
        plan.changes().forEach(bucket -> three.bucket(bucket.with(Indexes.NONE)));
        List<Message.KeyState> routed = plan.route(records, manifest.partitions());
        for (boolean isCheck : List.of(false, true)) {
            long request =
                    three.restore(three.ids.getFirst(), new RestoreOptions(PurgeFence.HIGHEST, true, isCheck), routed);
            three.pass(5_000);
            assertThat(three.restores.get(request)).isEqualTo(RestoreOutcome.RESTORED);
        }

        assertThat(routed).isNotEmpty().allSatisfy(record -> {
            long request = three.send(three.ids.getLast(), new GetCommand(record.key(), RequestOptions.DEFAULT));
            assertThat(((GetOutcome.Read) three.gets.get(request))
                            .replicaState()
                            .values())
                    .map(ReleasedRestoreTest::shown)
                    .isEqualTo(record.state().values().stream()
                            .map(ReleasedRestoreTest::shown)
                            .toList());
        });
    }

    @ParameterizedTest
    @EnumSource
    void a_released_location_is_continued_and_pruned(Release release, @TempDir Path directory) throws Exception {
        Archive archive = Archives.in(release.unpack("backup", directory));
        StoredBackup old = Archives.last(archive);
        try (FakeBackupNode node = new FakeBackupNode(old.manifest().partitions(), 10)) {
            node.cluster = old.manifest().cluster();
            node.clusterId = Objects.requireNonNullElse(old.manifest().content().clusterId(), node.clusterId);
            node.clock = () -> old.manifest().ended().plusSeconds(60);
            Archives.states(old).forEach(node::put);
            Manifest made = Archives.backUp(node, archive).manifest();
            try (Location.Lock lock = archive.location().tryLock()) {
                new Pruning(archive, lock).run(made, new Retention(Duration.ofDays(1), 2, false));
            }
            assertThat(Archives.states(new BackupChoice(archive).named(null))).isEqualTo(Archives.states(old));
        }
    }

    private static List<Object> shown(Version value) {
        return List.of(
                value.dot(),
                value.time(),
                value.content().value(),
                value.content().expiresMillis());
    }
}
