package dev.gramme.client;

import java.time.Duration;

/** Another holder has kept a lock for the whole time that {@link Locks#acquire} was to wait. */
public final class LockTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LockTimeoutException(String name, Duration wait) {
        super("the lock " + name + " was not free within " + wait.toMillis() + " ms. Wait longer, or use tryAcquire");
    }
}
