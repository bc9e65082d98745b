package dev.gramme.storage.directory;

/**
 * Decides whether a file is damaged. Only bytes that were read and found wrong prove that, so an I/O error never does.
 * Nor does a single finding, which may come from pages that were replaced while they were read: the caller reopens the
 * file and repeats its question.
 */
public final class DamageConfirmation {
    /** After this many failures the caller gives up, and reports the file as unavailable. */
    public static final int ATTEMPTS = 3;

    private boolean wasWrong;

    /**
     * Whether {@code failure} and the one before it prove damage.
     *
     * @param failure of the file, which was opened again since the last failure
     */
    public boolean isConfirmedBy(Throwable failure) {
        boolean isSecond = wasWrong;
        wasWrong = StoreFailure.of(failure) == StoreFailure.DAMAGED;
        return isSecond && wasWrong;
    }
}
