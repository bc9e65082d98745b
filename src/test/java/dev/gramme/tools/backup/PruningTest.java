package dev.gramme.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.cli.Terminal;
import dev.gramme.tools.RepeatingTask;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.Directory;
import dev.gramme.tools.location.Location;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PruningTest {
    private static final int BACKUPS = 3;

    @TempDir
    private Path directory;

    private Path backUp(String folder) throws IOException {
        Path to = directory.resolve(folder);
        try (FakeBackupNode node = new FakeBackupNode(2, 100)) {
            IntStream.range(0, 20).forEach(i -> node.put("key-" + i));
            for (int i = 0; i < BACKUPS; i++) {
                node.put("key-0");
                assertThat(Terminal.run("backup", "--to", to.toString(), "--url", node.url())
                                .status())
                        .isZero();
            }
        }
        return to;
    }

    /** Removes all that may be removed, and runs a task before each deletion. */
    private static void prune(Path path, RepeatingTask.Task beforeDelete) throws Exception {
        Location real = new Directory(path);
        Location watched = (Location) Proxy.newProxyInstance(
                Location.class.getClassLoader(), new Class<?>[] {Location.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("delete")) {
                        beforeDelete.run();
                    }
                    return method.invoke(real, arguments);
                });
        try (Location.Lock lock = real.tryLock()) {
            new Pruning(new Archive(watched, null), lock).run(Instant.MAX);
        }
    }

    @Test
    void every_listed_backup_is_whole_wherever_it_stops_and_the_next_run_finishes() throws Exception {
        for (int deletions = 0; deletions < 2 * (BACKUPS - 1); deletions++) {
            Path path = backUp("stops-after-" + deletions);
            Files.writeString(path.resolve("data/notes.txt"), "not a file of Gramme");
            AtomicInteger left = new AtomicInteger(deletions);

            assertThatThrownBy(() -> prune(path, () -> {
                        if (left.getAndDecrement() <= 0) {
                            throw new IOException("killed");
                        }
                    }))
                    .hasMessage("killed");

            for (String name : Manifest.names(Archives.in(path))) {
                StoredBackup.open(Archives.in(path), name).verify();
            }
            prune(path, () -> {});
            StoredBackup.open(Archives.in(path), null).verify();
            assertThat(Manifest.names(Archives.in(path))).hasSize(1);
            assertThat(path.resolve("data").toFile().list()).hasSize(3).contains("notes.txt");
        }
    }

    private static StoredBackup oldest(Path path) throws IOException {
        return StoredBackup.open(
                Archives.in(path), Manifest.names(Archives.in(path)).getFirst());
    }

    @Test
    void a_backup_stays_while_it_is_read() throws Exception {
        Path path = backUp("b");
        StoredBackup oldest = oldest(path);
        try (ReaderMark mark = oldest.markAsRead()) {
            prune(path, () -> {});
            oldest.verify();
            assertThat(Manifest.names(Archives.in(path))).hasSize(2);
        }
        prune(path, () -> {});
        assertThatThrownBy(oldest::markAsRead).hasMessageContaining("has just been removed");
    }

    @Test
    void a_reader_that_begins_at_the_last_moment_keeps_its_files_until_its_mark_expires() throws Exception {
        Path path = backUp("b");
        StoredBackup oldest = oldest(path);
        Path mark = path.resolve("reading-" + oldest.manifest().name() + "-0123456789abcdef");

        prune(path, () -> Files.writeString(mark, ""));
        oldest.verify();

        Files.setLastModifiedTime(mark, FileTime.from(Instant.now().minus(ReaderMark.LIFETIME.multipliedBy(2))));
        prune(path, () -> {});
        assertThatThrownBy(oldest::verify).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void a_damaged_manifest_prevents_all_deletions() throws Exception {
        Path path = backUp("b");
        Files.writeString(
                path.resolve(Manifest.file(Manifest.names(Archives.in(path)).getLast())), "{");

        assertThatThrownBy(() -> prune(path, () -> {
                    throw new IOException("deleted");
                }))
                .hasMessageContaining("is damaged");
    }
}
