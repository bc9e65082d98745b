package dev.gramme.runtime.settings;

/** Reports that the node can't start. The message tells the operator why, and what to do. */
public class StartRefusedException extends RuntimeException {
    public StartRefusedException(String message, Throwable cause) {
        super(message, cause);
    }

    public StartRefusedException(String message) {
        super(message);
    }

    /** Reports a file of the data directory that can't be decoded. */
    public static StartRefusedException unreadable(String what, RuntimeException cause) {
        return new StartRefusedException(
                "the data directory's " + what + " can't be read: " + cause.getMessage()
                        + ". If a newer version of the program wrote the file, start that version",
                cause);
    }
}
