package dev.gramme.protocol.watch;

/** A successful answer was cut off or lacks a field, as a faulty proxy can cause. The request can be repeated. */
public final class IncompleteAnswerException extends RuntimeException {
    IncompleteAnswerException(String problem) {
        super("the answer is not what a Gramme node sends: " + problem);
    }
}
