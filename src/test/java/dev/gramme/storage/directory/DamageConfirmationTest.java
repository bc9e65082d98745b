package dev.gramme.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.replica.StoreBrokenException;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DamageConfirmationTest {

    @Test
    void only_wrong_bytes_twice_in_a_row_confirm_damage() {
        Throwable wrong = new StoreBrokenException("a page fails its checksum");
        Throwable unreadable = new IOException("Input/output error");

        assertThat(Stream.of(wrong, unreadable, wrong, wrong).map(new DamageConfirmation()::isConfirmedBy))
                .containsExactly(false, false, false, true);
    }
}
