package dev.gramme.runtime.settings;

import java.net.UnknownHostException;

/** Tells the operator what to change if a node can't listen at an address. */
public final class ListenFailure {
    private ListenFailure() {}

    /** Only the system's message tells the causes apart, because all are a {@link java.net.BindException}. */
    public static String remedy(Throwable failure, Setting<?> address) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof UnknownHostException || message.contains("assign requested address")) {
                return "The address in " + address.flag() + " is not one of this machine's. Use one that is, or 0.0.0.0"
                        + " for all of them";
            }
            if (message.contains("Permission denied")) {
                return "This user may not open that port. Choose one above 1023 with " + address.flag();
            }
        }
        return "Choose another port with " + address.flag() + ", or stop the program that uses this one";
    }
}
