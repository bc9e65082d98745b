package dev.gramme.tools;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files in directories that may belong to somebody else. A command may run as root, and the directory's owner
 * may have put a symbolic link where it is about to write. So it opens a name only once, and never follows a link.
 */
public final class NewFile {
    private NewFile() {}

    /** Creates an empty file, in place of whatever has its name. */
    public static FileChannel replace(Path path, FileAttribute<?>... attributes) throws IOException {
        Files.deleteIfExists(path);
        return create(path, attributes);
    }

    /** @throws java.nio.file.FileAlreadyExistsException if there is anything with that name */
    public static FileChannel create(Path path, FileAttribute<?>... attributes) throws IOException {
        return FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes);
    }

    /** Writes the text to a file that was just created, and closes it. The text is on the disk then. */
    public static void write(FileChannel created, String text, Charset charset) throws IOException {
        try (created) {
            Channels.newOutputStream(created).write(text.getBytes(charset));
            created.force(true);
        }
    }

    /** Writes the text to {@code temporary}, then renames that to {@code file}. Readers see the old or the new text. */
    public static void writeAtomically(
            Path file, Path temporary, String text, Charset charset, FileAttribute<?>... attributes)
            throws IOException {
        write(replace(temporary, attributes), text, charset);
        rename(temporary, file);
    }

    /** Renames a file atomically, replacing any file of that name. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the attribute for permissions such as {@code rw-------}, or none if the file system is not POSIX. */
    public static FileAttribute<?>[] permissions(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
