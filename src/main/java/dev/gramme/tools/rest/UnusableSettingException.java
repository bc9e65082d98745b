package dev.gramme.tools.rest;

/**
 * A flag or variable of the user can't work, so no retry helps: the command ends at once. The message is shown to the
 * user.
 */
public final class UnusableSettingException extends RuntimeException {
    public UnusableSettingException(String message) {
        super(message);
    }
}
