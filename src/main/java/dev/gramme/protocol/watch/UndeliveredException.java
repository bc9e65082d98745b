package dev.gramme.protocol.watch;

/** The delivery of an event was given up. The message describes the last attempt. */
public final class UndeliveredException extends RuntimeException {
    private final boolean isRefusal;

    public UndeliveredException(String message, boolean isRefusal) {
        super(message);
        this.isRefusal = isRefusal;
    }

    /**
     * Whether the handler has got this event alone and refused it, as opposed to being unable to answer. Only then does
     * the command suggest skipping the event. After a mere outage, that advice would lose a good one.
     */
    public boolean isRefusal() {
        return isRefusal;
    }
}
