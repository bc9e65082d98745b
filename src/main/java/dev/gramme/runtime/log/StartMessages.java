package dev.gramme.runtime.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gramme.runtime.settings.LogStyle;
import java.io.PrintStream;
import java.time.Instant;

/**
 * Prints what a node has to say outside its log, which does not exist before Quarkus has started, and which the
 * operator may have turned off. As JSON, a message has the main fields of the log's lines, so that a collector can
 * parse both.
 */
public final class StartMessages {
    private final LogStyle style;

    public StartMessages(LogStyle style) {
        this.style = style;
    }

    public void info(String message) {
        System.out.print(line("INFO", "", message));
    }

    /** Waits only briefly, because a starting node has no {@link QueuedLogs} yet, and its pipe may be full. */
    public void warn(String message) {
        PrintStream errors = System.err;
        String line = line("WARN", "gramme: warning: ", message);
        try {
            Thread.ofPlatform()
                    .name("gramme-output")
                    .daemon()
                    .start(() -> errors.print(line))
                    .join(QueuedHandler.DRAIN_LIMIT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    public void error(String message) {
        System.err.print(line("ERROR", "gramme: ", message));
    }

    /** Includes the line end, because a log entry could come between two writes. */
    private String line(String level, String prefix, String message) {
        String text = switch (style) {
            case TEXT -> prefix + message;
            case JSON ->
                JsonNodeFactory.instance
                        .objectNode()
                        .put("timestamp", Instant.now().toString())
                        .put("loggerName", "gramme")
                        .put("level", level)
                        .put("message", message)
                        .toString();
        };
        return text + System.lineSeparator();
    }
}
