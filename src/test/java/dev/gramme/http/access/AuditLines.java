package dev.gramme.http.access;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Collects what the audit log gets. */
public final class AuditLines extends Handler implements AutoCloseable {
    private final Logger log = Logger.getLogger("gramme.audit");
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    public AuditLines() {
        log.addHandler(this);
    }

    /** Waits for the next line. */
    public String next() throws InterruptedException {
        return Objects.requireNonNull(lines.poll(10, TimeUnit.SECONDS), "no line came");
    }

    /** The lines that {@link #next} has not returned. */
    public List<String> others() {
        return List.copyOf(lines);
    }

    @Override
    public void publish(LogRecord line) {
        lines.add(line.getMessage());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        log.removeHandler(this);
    }
}
