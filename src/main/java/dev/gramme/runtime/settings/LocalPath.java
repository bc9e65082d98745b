package dev.gramme.runtime.settings;

import java.util.regex.Pattern;

/**
 * Checks the paths in arguments and settings. To the file system, {@code s3://backups} is a valid relative path, so
 * data that was meant to leave the machine would end up in a local directory named {@code s3:}.
 */
public final class LocalPath {
    static final String FORM = "a local path (URLs are not supported: mount the storage, or copy the files)";

    /** One slash is enough, as in {@code file:/backups}. Some tools nest schemes: {@code s3:https://host}. */
    private static final Pattern URL = Pattern.compile("\\s*[A-Za-z][A-Za-z0-9+.:-]+:/");

    private LocalPath() {}

    /**
     * Returns the text unchanged.
     *
     * @throws IllegalArgumentException if it is a URL; the message is meant to follow the name of the argument
     */
    public static String require(String text) {
        if (isUrl(text)) {
            throw new IllegalArgumentException("must be " + FORM + ", not '" + text + "'");
        }
        return text;
    }

    public static boolean isUrl(String text) {
        return URL.matcher(text).lookingAt();
    }
}
