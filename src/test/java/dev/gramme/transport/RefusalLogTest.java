package dev.gramme.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.rate.RateLimitedLog;
import io.vertx.core.net.SocketAddress;
import org.jboss.logging.Logger;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private long seconds = 1;
    private final RefusalLog log =
            new RefusalLog(Logger.getLogger(RefusalLogTest.class), () -> seconds * RateLimitedLog.SECOND_NANOS);

    private boolean refuse(String host, String why) {
        // Each attempt comes from another port.
        return log.warn("refused a connection", SocketAddress.inetSocketAddress((int) seconds, host), why);
    }

    @Test
    void a_reason_is_told_once_a_minute_and_does_not_hide_another_one() {
        assertTrue(refuse("10.0.0.1", "no TLS"));
        for (seconds = 2; seconds <= 60; seconds++) {
            assertFalse(refuse("10.0.0.1", "no TLS"));
        }
        assertTrue(refuse("10.0.0.1", "a foreign certificate"));
        seconds++;
        assertTrue(refuse("10.0.0.2", "no TLS"));
        seconds++;
        assertTrue(refuse("10.0.0.1", "no TLS"));
    }
}
