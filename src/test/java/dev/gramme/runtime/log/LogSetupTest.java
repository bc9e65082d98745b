package dev.gramme.runtime.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import io.quarkus.test.junit.QuarkusTest;
import java.util.logging.Handler;
import java.util.logging.Level;
import org.jboss.logmanager.ExtLogRecord;
import org.junit.jupiter.api.Test;

@QuarkusTest
class LogSetupTest {
    @Test
    void a_node_escapes_line_ends_in_its_console_log() {
        ExtLogRecord entry = new ExtLogRecord(Level.INFO, "CN=x\nnode n9 is up", "dev.gramme.tls");
        Handler console = InitialConfigurator.DELAYED_HANDLER.getHandlers()[0];
        assertEquals(1, console.getFormatter().format(entry).lines().count());
    }
}
