package dev.gramme.runtime.vitals;

import java.util.concurrent.atomic.LongAdder;
import java.util.logging.Level;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.LogContext;

/** Counts the log entries that report an error or carry an exception, including those of libraries. */
final class LoggedErrors extends ExtHandler {
    private final LongAdder count = new LongAdder();

    void install() {
        LogContext.getLogContext().getLogger("").addHandler(this);
    }

    long count() {
        return count.sum();
    }

    @Override
    protected void doPublish(ExtLogRecord entry) {
        Level least = entry.getThrown() == null ? Level.SEVERE : Level.WARNING;
        if (entry.getLevel().intValue() >= least.intValue()) {
            count.increment();
        }
    }

    @Override
    public void close() {
        LogContext.getLogContext().getLogger("").removeHandler(this);
    }
}
