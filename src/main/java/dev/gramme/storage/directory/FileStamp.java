package dev.gramme.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a file that show whether it was replaced or changed.
 *
 * @param inode identifies the file for as long as it exists or is open; null if the file system has no inodes
 */
public record FileStamp(@Nullable Object inode, long bytes, FileTime modified) {
    /** Returns null if there is no such file. Any other failure is thrown, because it proves nothing. */
    public static @Nullable FileStamp of(Path file) throws IOException {
        try {
            return ofExisting(file);
        } catch (NoSuchFileException missing) {
            return null;
        }
    }

    public static FileStamp ofExisting(Path file) throws IOException {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
        return new FileStamp(found.fileKey(), found.size(), found.lastModifiedTime());
    }

    /**
     * Whether {@code path} still names this file. If another program has deleted or replaced it, writes to the open
     * file still succeed, but a restart would not find them. Size and time are ignored, because the node's own writes
     * change them.
     */
    public boolean isAt(Path path) throws IOException {
        return of(path) instanceof FileStamp now && Objects.equals(inode, now.inode);
    }
}
