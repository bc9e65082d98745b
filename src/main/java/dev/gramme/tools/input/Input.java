package dev.gramme.tools.input;

import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.location.Locations;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The file that a command reads, as the user has named it: standard input, a pipe, a local file or an object in S3.
 * {@link Text} opens and decodes it.
 */
public final class Input {
    private static final Set<String> STANDARD_INPUT = Set.of("-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");

    private final Address address;
    /** Null for standard input. */
    private final @Nullable Location folder;

    private Input(Address address, @Nullable Location folder) {
        this.address = address;
        this.folder = folder;
    }

    /** @throws IOException if the address is that of a directory */
    public static Input of(Address address, Locations locations) throws IOException {
        if (STANDARD_INPUT.contains(address.text())) {
            return new Input(address, null);
        }
        if (address.fileName().isEmpty() || Files.isDirectory(Path.of(address.text()))) {
            throw new FileNotFoundException(address + " is a directory, not a file");
        }
        return new Input(address, locations.open(address.folder()));
    }

    /** The name for messages. Its extension may tell the format. */
    public String name() {
        return folder == null ? "standard input" : address.text();
    }

    /** Null for standard input and S3. */
    public @Nullable Path path() {
        return folder == null || address.isInS3() ? null : Path.of(address.text());
    }

    /** Whether it can be read only once: standard input or a pipe. */
    public boolean isStream() {
        return folder == null || (path() instanceof Path path && Files.exists(path) && !Files.isRegularFile(path));
    }

    /** Returns the full name, the size and the modification time of a file. */
    public String identity() throws IOException {
        Location.Entry file = Objects.requireNonNull(folder).find(address.fileName());
        if (file == null) {
            throw new NoSuchFileException(name());
        }
        return (path() instanceof Path path ? path.toAbsolutePath() : address) + "\n" + file.bytes() + "\n"
                + FileTime.from(file.modified());
    }

    InputStream open() throws IOException {
        return folder == null ? System.in : folder.open(address.fileName());
    }
}
