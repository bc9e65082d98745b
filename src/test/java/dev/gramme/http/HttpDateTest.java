package dev.gramme.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HttpDateTest {
    @Test
    void dates_are_written_as_netty_writes_them() {
        new Random(1)
                .longs(2_000, 0, 1L << 48)
                .forEach(millis -> assertEquals(
                        DateFormatter.format(new Date(millis)),
                        HttpDate.of(millis).toString()));
    }
}
