package dev.gramme.runtime;

import dev.gramme.runtime.log.StartMessages;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.runtime.vitals.FailedStart;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * The main program of {@code gramme server} inside Quarkus. It starts the node when Quarkus already answers health
 * checks, and waits until the process is asked to stop.
 */
public final class Server implements QuarkusApplication {
    /** The exit status of a node that refused to start or had to stop. The reason is on standard error. */
    public static final int REFUSED = 3;

    /** The argument that makes the node print its URL as soon as it takes requests. */
    public static final String PRINT_URL = "print-url";

    /** The argument that makes the node stop when its standard input ends. */
    public static final String STOP_ON_EOF = "stop-on-eof";

    private static final Logger LOG = Logger.getLogger("gramme");

    private final GrammeNode node;
    private final NodeConfig config;
    private final StartMessages messages;

    @Inject
    public Server(GrammeNode node, NodeConfig config) {
        this.node = node;
        this.config = config;
        this.messages = new StartMessages(config.get(Settings.LOG_FORMAT));
    }

    @Override
    public int run(String... args) {
        try {
            node.start();
        } catch (StartRefusedException e) {
            LOG.debug("the node refused to start", e);
            FailedStart.announce(config, String.valueOf(e.getMessage()));
            messages.error(String.valueOf(e.getMessage()));
            return REFUSED;
        }
        if (List.of(args).contains(STOP_ON_EOF)) {
            Thread.ofPlatform().daemon().name("standard-input").start(Server::stopOnEof);
        }
        if (List.of(args).contains(PRINT_URL) && node.awaitReady()) {
            // Dev Services and users' scripts look for this line.
            messages.info("Gramme is ready at " + node.url());
        }
        Quarkus.waitForExit();
        return node.stopReason().isEmpty() ? 0 : REFUSED;
    }

    private static void stopOnEof() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            LOG.debug("standard input can't be read", e);
        }
        Quarkus.asyncExit();
    }
}
