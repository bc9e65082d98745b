package dev.gramme.protocol.strong.model;

/** The model has broken a guarantee. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    Violation(String message) {
        super(message);
    }
}
