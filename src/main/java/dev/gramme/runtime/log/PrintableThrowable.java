package dev.gramme.runtime.log;

import dev.gramme.model.text.Printable;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * A copy of an exception, with its causes and stack traces, in whose messages control characters are escaped. It is
 * logged in place of the original, so that a message that quotes a client's input can't forge a log line.
 */
final class PrintableThrowable extends Throwable {
    private final String text;

    private PrintableThrowable(Throwable original) {
        this.text = Printable.of(original.toString());
        setStackTrace(original.getStackTrace());
    }

    static Throwable of(Throwable original) {
        return of(original, new IdentityHashMap<>());
    }

    /** @param known the exceptions met before, because they may refer to each other in circles */
    private static Throwable of(Throwable original, Map<Throwable, Throwable> known) {
        Throwable before = known.get(original);
        if (before != null) {
            return before;
        }
        Throwable printable = new PrintableThrowable(original);
        known.put(original, printable);
        Throwable cause = original.getCause();
        if (cause != null) {
            printable.initCause(of(cause, known));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            printable.addSuppressed(of(suppressed, known));
        }
        return printable;
    }

    /** The stack trace is that of the original. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /** Logs show this text. It names the original's class, not this one. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return text;
    }
}
