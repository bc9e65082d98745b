package dev.gramme.storage.partition;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.storage.Fixture;
import dev.gramme.storage.StorageContext;
import dev.gramme.storage.directory.DataDirectory;
import dev.gramme.storage.directory.Disk;
import dev.gramme.storage.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateSalvageTest {
    @Test
    void records_that_there_was_no_time_for_are_reported(@TempDir Path directory) throws IOException {
        Fixture.createComplete(directory.resolve("data"));
        Path damaged = directory.resolve("data/partitions/0001.mv");
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler ear = new Handler() {
            @Override
            public void publish(LogRecord line) {
                lines.add(line.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger(StateSalvage.class.getName());
        log.addHandler(ear);
        try (DataDirectory data = DataDirectory.open(Fixture.settings(directory.resolve("data")), Disk.REAL)) {
            new StateSalvage(new StorageContext(Fixture.settings(data.root()), data, Disk.REAL), 0)
                    .newFile(1, damaged, 1, StateFile.FileVersion.UNKNOWN, directory.resolve("new.mv"), false);
        } finally {
            log.removeHandler(ear);
        }
        assertTrue(String.join("", lines).contains("no time"), lines.toString());
    }
}
