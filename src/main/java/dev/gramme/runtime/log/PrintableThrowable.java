package dev.gramme.runtime.log;

import dev.gramme.model.text.Printable;
import java.util.IdentityHashMap;
import java.util.Map;

/** Stands for another exception in a log, with its causes and stack traces. Its text has no control characters. */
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
