package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads from Linux how many files this process may have open. Under a low limit the node keeps fewer partition files
 * open, so that they leave descriptors for connections. Where the limit is unknown, it assumes none, because closing
 * and reopening files would slow reads down for nothing.
 */
public final class OpenFilesLimit {
    private static final Pattern SOFT = Pattern.compile("(?m)^Max open files\\s+(\\d{1,9})\\s");

    private OpenFilesLimit() {}

    /**
     * @param limits {@code /proc/self/limits}
     * @return the soft limit; {@link Integer#MAX_VALUE} if there is none, or if the file does not exist
     */
    public static int read(Path limits) {
        try {
            Matcher soft = SOFT.matcher(Files.readString(limits));
            return soft.find() ? Integer.parseInt(soft.group(1)) : Integer.MAX_VALUE;
        } catch (IOException notLinux) {
            return Integer.MAX_VALUE;
        }
    }
}
