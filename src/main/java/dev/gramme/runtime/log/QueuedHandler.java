package dev.gramme.runtime.log;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.Level;

/**
 * Passes log entries to a handler through an {@link OutputQueue}, and drops those that don't fit. The log manager's own
 * {@code AsyncHandler} neither counts its losses nor writes its last entries before the process exits.
 */
final class QueuedHandler extends ExtHandler {
    /** The longest wait of a stopping node for one destination. */
    static final Duration DRAIN_LIMIT = Duration.ofSeconds(3);

    private static final String AUDIT = "gramme.audit";
    private static final int EXCEPTION_BYTES = 4 << 10;

    private final Handler target;
    private final OutputQueue queue;
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicLong droppedAudit = new AtomicLong();

    // Only the queue's thread uses these two.
    private long reported;
    private long reportedAudit;

    QueuedHandler(Handler target, OutputQueue queue) {
        this.target = target;
        this.queue = queue;
    }

    long dropped(boolean ofAudit) {
        return (ofAudit ? droppedAudit : dropped).get();
    }

    @Override
    protected void doPublish(ExtLogRecord entry) {
        if (!target.isLoggable(entry)) {
            return;
        }
        ExtLogRecord copy = detach(entry);
        int bytes = copy.getMessage().length() + (copy.getThrown() == null ? 0 : EXCEPTION_BYTES);
        boolean isAudit = AUDIT.equals(entry.getLoggerName());
        if (!queue.offer(() -> write(copy), bytes, isAudit)) {
            (isAudit ? droppedAudit : dropped).incrementAndGet();
        }
    }

    /** Captures whatever belongs to the calling thread, including the message's arguments, which it may change. */
    private ExtLogRecord detach(ExtLogRecord entry) {
        if (target instanceof ExtHandler handler && handler.isCallerCalculationRequired()) {
            entry.copyAll();
        }
        ExtLogRecord copy = new ExtLogRecord(entry);
        copy.copyMdc();
        copy.setMessage(Objects.toString(entry.getFormattedMessage(), ""), ExtLogRecord.FormatStyle.NO_FORMAT);
        copy.setParameters(null);
        return copy;
    }

    private void write(ExtLogRecord entry) {
        try {
            target.publish(entry);
            reportLosses();
        } catch (RuntimeException | StackOverflowError e) {
            reportError("a log entry could not be written: " + e, null, ErrorManager.WRITE_FAILURE);
        }
    }

    private void reportLosses() {
        long lines = dropped.get() - reported;
        long auditLines = droppedAudit.get() - reportedAudit;
        reported += lines;
        reportedAudit += auditLines;
        if (lines > 0) {
            warn("gramme", "dropped " + lines + " log lines, because the log's destination did not keep up");
        }
        if (auditLines > 0) {
            warn(AUDIT, "{\"time\":\"" + Instant.now() + "\",\"linesDropped\":" + auditLines + "}");
        }
    }

    private void warn(String category, String message) {
        ExtLogRecord entry = new ExtLogRecord(
                Level.WARN, message, ExtLogRecord.FormatStyle.NO_FORMAT, QueuedHandler.class.getName());
        entry.setLoggerName(category);
        target.publish(entry);
    }

    /** Quarkus calls this after its last line. Closing flushes, so it can block like any write. */
    @Override
    public void close() {
        queue.offer(target::close, 0, true);
        queue.drain(DRAIN_LIMIT);
    }
}
