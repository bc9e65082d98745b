package dev.gramme.storage.file;

import dev.gramme.protocol.replica.StoreBrokenException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the last commit of an MVStore file that no checkpoint names any more, such as a quarantined one. MVStore's own
 * search silently settles for an earlier commit if the last one is damaged, which would uncover overwritten and deleted
 * values.
 *
 * <p>A commit writes one chunk of whole blocks. Its number is in the chunk's header and footer, and at times in the
 * file's header. Any one of these shows that the commit has existed.
 */
public final class LastCommit {
    private static final int BLOCK_BYTES = 4 << 10;
    private static final int FOOTER_BYTES = 128;

    private LastCommit() {}

    /**
     * Returns the block at which the last commit begins.
     *
     * @throws StoreBrokenException if that commit is not whole, or the file has none
     */
    public static long blockIn(Path file) throws IOException {
        long lastSeen = 0;
        long lastWhole = 0;
        long found = 0;
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "r")) {
            for (long block = 0; block * BLOCK_BYTES < bytes.length(); ) {
                String header = lineAt(bytes, block * BLOCK_BYTES);
                long commit = commitIn(header);
                long end = block + field(header, "len");
                boolean isWhole = commit > 0 && end > block && commitEndingAt(bytes, end) == commit;
                if (isWhole && commit > lastWhole) {
                    lastWhole = commit;
                    found = block;
                }
                // The inside of a chunk is skipped, because a client's value may look like a header.
                block = isWhole ? end : block + 1;
                lastSeen = Math.max(lastSeen, Math.max(commit, commitEndingAt(bytes, block)));
            }
        }
        if (lastSeen == 0) {
            throw new BrokenFileException(file, "is empty, or is not a partition file");
        }
        // A header or footer has survived of a commit that is newer than any whole one.
        if (lastWhole < lastSeen) {
            throw lost(file);
        }
        return found;
    }

    public static StoreBrokenException lost(Path file) {
        return new BrokenFileException(
                file, "has lost its last commit, so its values may have been overwritten or deleted");
    }

    private static long commitEndingAt(RandomAccessFile bytes, long block) throws IOException {
        return commitIn(lineAt(bytes, block * BLOCK_BYTES - FOOTER_BYTES));
    }

    /** Both fields count commits. Taking the lower one keeps a flipped bit from inventing a later commit. */
    private static long commitIn(String line) {
        return Math.min(field(line, "chunk"), field(line, "version"));
    }

    /** Returns the header or footer at this offset; empty if there is none. */
    private static String lineAt(RandomAccessFile bytes, long offset) throws IOException {
        byte[] read = new byte[Math.clamp(bytes.length() - offset, 0, BLOCK_BYTES)];
        bytes.seek(Math.min(offset, bytes.length()));
        bytes.readFully(read);
        String text = new String(read, StandardCharsets.ISO_8859_1);
        return text.startsWith("chunk:") || text.startsWith("H:2,") ? text.split("[ \n]", 2)[0] : "";
    }

    /** Returns 0 if the field is missing or malformed. */
    private static long field(String line, String name) {
        Matcher field =
                Pattern.compile("(?:^|,)" + name + ":([0-9a-f]{1,8})(?:,|$)").matcher(line);
        return field.find() ? Long.parseLong(field.group(1), 16) : 0;
    }
}
