package dev.gramme.client;

/** The request was refused, or no node could serve it in time. Nothing was written, and nothing will be. */
public final class RequestFailedException extends GrammeException {
    private static final long serialVersionUID = 1L;

    private final boolean isEndOfStream;

    RequestFailedException(String message, String type, boolean isEndOfStream) {
        super(message, type);
        this.isEndOfStream = isEndOfStream;
    }

    /** Whether a change stream has ended, and the shard that was read has no further events. */
    boolean isEndOfStream() {
        return isEndOfStream;
    }
}
