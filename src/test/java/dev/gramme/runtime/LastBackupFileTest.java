package dev.gramme.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.storage.Fixture;
import dev.gramme.storage.NodeStorage;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastBackupFileTest {
    @Test
    void a_node_remembers_the_last_backup_after_a_restart(@TempDir Path directory) {
        Vertx vertx = Vertx.vertx();
        try (NodeStorage storage = Fixture.openOnePartition(directory)) {
            Supplier<BackupAge> restarted = () -> new BackupAge(storage.lastBackupFile(), vertx);
            restarted.get().ended(false, 60).await().indefinitely();
            assertThat(restarted.get().last()).isNull();
            assertThat(restarted.get().lastFailed()).isNotNull();

            restarted.get().ended(true, 600).await().indefinitely();
            assertThat(restarted.get().lastFailed()).isNull();

            restarted.get().ended(false, 60).await().indefinitely();
            assertThat(restarted.get().last())
                    .extracting(LastBackup::overdueAfterSeconds)
                    .isEqualTo(600L);
        } finally {
            vertx.close();
        }
    }
}
