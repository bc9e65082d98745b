package dev.gramme.cli;

import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Archive;
import dev.gramme.tools.location.EncryptionKey;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags of the commands that write or read backups. */
public final class ArchiveFlags {
    @Mixin
    private LocationFlags locations = new LocationFlags();

    @Option(
            names = "--encryption-key-file",
            paramLabel = "FILE",
            description =
                    "File with the key that encrypts the backups, such as the output of 'openssl rand -base64 32'.")
    private @Nullable Path keyFile;

    public LocationFlags locations() {
        return locations;
    }

    public boolean hasKey() {
        return keyFile != null;
    }

    public Archive open(Address address) throws IOException {
        return new Archive(locations.open(address), keyFile == null ? null : EncryptionKey.read(keyFile));
    }
}
