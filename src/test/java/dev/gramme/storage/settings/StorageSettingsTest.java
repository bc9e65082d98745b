package dev.gramme.storage.settings;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.storage.Fixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StorageSettingsTest {
    @Test
    void in_a_quiet_time_a_checkpoint_waits_the_longer_the_less_it_has_to_write() {
        StorageSettings settings = Fixture.segments(Fixture.settings(Path.of("none")), 16 << 20, 1);
        assertFalse(settings.mustWriteAll(1 << 30, 9_999));
        assertTrue(settings.mustWriteAll(17 << 20, 10_000));
        assertFalse(settings.mustWriteAll(8 << 20, 20_000));
        assertTrue(settings.mustWriteAll(8 << 20, 20_001));
        assertFalse(settings.mustWriteAll(0, Long.MAX_VALUE));
    }
}
