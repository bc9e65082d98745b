package dev.gramme.storage.file;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Tells which partition files hold nothing but live states, so that an erasure need not rewrite them. A new file gets
 * the current mark, and loses it with the first flush that replaces or removes a state. Thread-safe.
 *
 * <p>A flush that was interrupted leaves bytes that its file knows nothing of. So a crash or a failed commit renews the
 * mark, which voids it in all files. It is random, and so never matches a file from another node.
 */
public final class CleanMark {
    /** The mark of a file that may hold garbage. */
    public static final long NONE = 0;

    private volatile long current = random();

    private static long random() {
        return ThreadLocalRandom.current().nextLong() | 1;
    }

    public long current() {
        return current;
    }

    public void renew() {
        current = random();
    }

    /** Continues with the mark that the last boot has saved at its clean shutdown. */
    public void resume(long saved) {
        current = saved;
    }
}
