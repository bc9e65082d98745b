package dev.gramme.runtime.log;

import dev.gramme.model.text.Printable;
import java.util.Collections;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import org.jboss.logmanager.ExtFormatter;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.formatters.JsonFormatter;

/**
 * Escapes control characters in messages and exceptions, so that text from outside can't forge a log line.
 * The log's own format and the lines of stack traces stay as they are.
 */
final class PrintableLogs {
    private PrintableLogs() {}

    /** Makes all current handlers escape what they write: consoles, files, and those of single categories. */
    static void install(LogContext logs) {
        // The root logger may be missing from getLoggerNames().
        install(logs.getLogger("").getHandlers());
        for (String name : Collections.list(logs.getLoggerNames())) {
            install(logs.getLogger(name).getHandlers());
        }
    }

    private static void install(Handler[] handlers) {
        for (Handler handler : handlers) {
            Formatter formatter = handler.getFormatter();
            // JSON has its own escapes.
            if (formatter != null && !(formatter instanceof Escaping || formatter instanceof JsonFormatter)) {
                handler.setFormatter(new Escaping(formatter));
            }
            // Some pass their records on, perhaps on another thread.
            if (handler instanceof ExtHandler outer) {
                install(outer.getHandlers());
            }
        }
    }

    private static final class Escaping extends ExtFormatter.Delegating {

        Escaping(Formatter formatter) {
            super(ExtFormatter.wrap(formatter, false));
        }

        @Override
        public String format(ExtLogRecord entry) {
            String message = entry.getFormattedMessage();
            String printable = message == null ? "" : Printable.of(message);
            Throwable thrown = entry.getThrown();
            if (thrown == null && printable.equals(message)) {
                return delegate.format(entry);
            }
            ExtLogRecord escaped = new ExtLogRecord(entry);
            escaped.setMessage(printable, ExtLogRecord.FormatStyle.NO_FORMAT);
            escaped.setThrown(thrown == null ? null : PrintableThrowable.of(thrown));
            return delegate.format(escaped);
        }
    }
}
