package dev.gramme.tools;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;

/** Puts exceptions into words for the user. */
public final class ErrorText {
    /** The advice in error messages about the encoding. */
    public static final String LOCALE_REMEDY = "Set LC_ALL=C.UTF-8, or another UTF-8 locale that 'locale -a' lists";

    private ErrorText() {}

    /** Describes a failure in words. The exceptions of the file system have only a path as their message. */
    public static String describe(Throwable failure) {
        if (failure instanceof UncheckedIOException && failure.getCause() != null) {
            return describe(failure.getCause());
        }
        if (failure instanceof NoSuchFileException missing) {
            return missing.getFile() + ": no such file or directory";
        }
        if (failure instanceof AccessDeniedException denied) {
            return denied.getFile() + ": permission denied";
        }
        if (failure instanceof InvalidPathException name) {
            return "the file name '" + name.getInput() + "' is not valid in this locale. " + LOCALE_REMEDY;
        }
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return file.getFile() + ": " + failure.getClass().getSimpleName();
        }
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }
}
