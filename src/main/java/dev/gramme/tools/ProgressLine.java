package dev.gramme.tools;

import java.io.Console;
import org.jspecify.annotations.Nullable;

/**
 * A progress line. On a terminal it is redrawn in place; elsewhere it is printed every ten seconds, without control
 * characters.
 */
public final class ProgressLine {
    private static final long LINE_EVERY_NANOS = 10_000_000_000L;

    private final @Nullable Console terminal = System.console();
    private boolean isShown;
    private long shownNanos = System.nanoTime();
    private String waitingFor = "";
    private long waitingNanos = shownNanos - LINE_EVERY_NANOS;

    public synchronized void show(String text) {
        if (terminal != null) {
            isShown = true;
            terminal.writer().print("\r" + text + "\u001b[K");
            terminal.writer().flush();
        } else if (System.nanoTime() - shownNanos >= LINE_EVERY_NANOS) {
            shownNanos = System.nanoTime();
            System.err.println(text);
        }
    }

    /**
     * Says at once why the work stands still, on a line of its own. Another reason follows after ten seconds at the
     * earliest.
     *
     * @param reason null if the work goes on
     */
    public synchronized void waitingFor(@Nullable String reason) {
        if (reason == null) {
            waitingFor = "";
        } else if (!reason.equals(waitingFor) && System.nanoTime() - waitingNanos >= LINE_EVERY_NANOS) {
            waitingFor = reason;
            waitingNanos = System.nanoTime();
            clear();
            System.err.println("waiting: " + reason);
        }
    }

    public void end(String text) {
        if (terminal != null) {
            terminal.writer().println("\r" + text + "\u001b[K");
            terminal.writer().flush();
        } else {
            System.err.println(text);
        }
    }

    /** Removes the line from a terminal. */
    public void clear() {
        if (isShown) {
            show("");
        }
    }
}
