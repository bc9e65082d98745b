package dev.gramme.runtime.settings;

import java.util.regex.Pattern;

/**
 * Checks the paths in arguments and settings. To the file system, {@code s3://backups} is a valid relative path, so
 * data that was meant to leave the machine would end up in a local directory named {@code s3:}.
 */
public final class LocalPath {
    static final String FORM = "a local path (URLs are not supported: mount the storage, or copy the files)";

    /** A shell expands these, but not in a file, in quotes, or (the tilde) behind {@code --flag=}. */
    private static final Pattern UNEXPANDED = Pattern.compile("~[\\w-]*(/|$)|(?!\\./|/\\./)(.*/)?\\$[A-Z_]+(/|$)");

    /** One slash is enough, as in {@code file:/backups}. Some tools nest schemes: {@code s3:https://host}. */
    private static final Pattern URL = Pattern.compile("\\s*[A-Za-z][A-Za-z0-9+.:-]+:/");

    private LocalPath() {}

    /**
     * Returns the text unchanged.
     *
     * @throws IllegalArgumentException if it is a URL or was meant for a shell; the message is meant to follow the name
     *     of the argument
     */
    public static String require(String text) {
        if (isUrl(text)) {
            throw new IllegalArgumentException("must be " + FORM + ", not '" + text + "'");
        }
        if (UNEXPANDED.matcher(text).lookingAt()) {
            throw new UnexpandedException(text);
        }
        return text;
    }

    /** Explains itself better than {@link #FORM} does. */
    static final class UnexpandedException extends IllegalArgumentException {
        private UnexpandedException(String path) {
            super("must be written out, because only a shell expands the ~ or $NAME in '" + path
                    + "'. If that is really its name, write '" + (path.startsWith("/") ? "/." : "./") + path + "'");
        }
    }

    public static boolean isUrl(String text) {
        return URL.matcher(text).lookingAt();
    }
}
