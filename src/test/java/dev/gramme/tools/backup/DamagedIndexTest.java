package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.tools.backup.chain.DataFiles;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.MemoryLocation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damage to the index or the table of contents, on which all states of a chain depend. */
@Tag("slow")
class DamagedIndexTest {
    private final MemoryLocation store = new MemoryLocation();
    private final Archive archive = new Archive(store, null);
    private FakeBackupNode node;
    private BackupManifest.File full;
    private BackupManifest.File increment;

    @BeforeEach
    void a_chain_of_two_files() throws Exception {
        // Files that are older than their backup are reused without a check.
        store.clock = InstantSource.offset(store.clock, Duration.ofHours(-1));
        node = new FakeBackupNode(1, 10);
        IntStream.range(0, 500).forEach(i -> node.put("key-" + i));
        full = Archives.backUp(node, archive).manifest().files().getFirst();
        node.put("key-0");
        node.forget("key-1");
        increment = Archives.backUp(node, archive).manifest().files().getFirst();
    }

    @AfterEach
    void stopped() {
        node.close();
    }

    /** The offset counts from the table of contents, which follows the index. */
    private void flip(BackupManifest.File file, int offset) {
        store.flip(DataFiles.FOLDER + file.file(), file.chain().at() + offset);
    }

    private void checkRepair(BackupManifest.File file, int offset) throws Exception {
        flip(file, offset);
        StoredBackup backup = Archives.last(archive);
        backup.verify(Archives.ALL, false);
        assertThat(backup.losses()).map(RestoreResult.Lost::records).containsExactly(0L);
        assertThat(Archives.states(backup)).isEqualTo(node.states);
        flip(file, offset);
    }

    @Test
    void a_bad_byte_is_reported_and_costs_nothing() throws Exception {
        for (int offset = 0; offset < increment.chain().size(); offset += 7) {
            checkRepair(increment, offset);
        }
        for (int offset = 0; offset > -4_000; offset -= 400) {
            checkRepair(full, offset);
        }
    }

    @Test
    void damage_beyond_repair_uncovers_nothing_older() throws Exception {
        IntStream.range(0, increment.chain().size() / 2).forEach(offset -> flip(increment, offset));
        StoredBackup backup = Archives.last(archive);

        assertThat(Archives.isSound(backup)).isFalse();
        assertThat(Archives.states(backup)).isEmpty();
    }

    @Test
    void the_next_backup_does_not_build_on_a_repaired_index() throws Exception {
        flip(full, -1_000);
        node.put("key-0");
        Archives.backUp(node, archive);

        assertThat(Archives.isSound(Archives.last(archive))).isTrue();
    }
}
