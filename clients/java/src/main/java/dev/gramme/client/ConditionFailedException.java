package dev.gramme.client;

/** The condition of a write does not hold. Nothing was written, and nothing will be. */
public final class ConditionFailedException extends GrammeException {
    private static final long serialVersionUID = 1L;

    ConditionFailedException(String message, String type) {
        super(message, type);
    }
}
